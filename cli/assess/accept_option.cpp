#include "cli/assess/accept_option.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "cli/input/unknown_name.hpp"
#include "findings/margin.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep {
namespace {

Checked<void> check_accepted(const std::vector<std::string>& accepted) {
  std::vector<std::string> known{std::string(all_risks)};
  for (const FaultType& type : fault_table) known.emplace_back(type.name);
  known.emplace_back(not_serializable_risk);
  for (const std::string& id : accepted) {
    if (id == all_risks || !accepted_data_in(id).empty() || std::ranges::count(known, id) > 0)
      continue;
    const std::string near = did_you_mean(id.substr(0, id.find(':')), known);
    return wrong_usage(
        fmt::format("\"{}\" is not the identifier of a risk; bugs cannot be accepted", id),
        "--accept " + id,
        near.empty() ? fmt::format("use one of: {}", fmt::join(known, ", ")) : near);
  }
  return {};
}

/// Returns zero if the text is no size of this scale.
std::int64_t parse_size(const FaultScale& scale, std::string text) {
  std::erase(text, ' ');
  if (scale.percent == 0) {
    Duration length{};
    return parse_duration(text, length) && length > 0s ? length.count() : 0;
  }
  if (!text.ends_with('%')) return 0;
  text.pop_back();
  const double percent = protocols::parse_number<double>(text).value_or(0);
  return percent > 0 && percent <= 100 ? std::llround(percent * static_cast<double>(scale.percent))
                                       : 0;
}

Checked<void> rely_on_margin(Acceptance& accepted, const std::string& word,
                             const std::string& margin) {
  const std::string where = fmt::format("--accept {}={}", word, margin);
  const FaultScale* const scale = scale_of(word);
  if (scale == nullptr)
    return wrong_usage(fmt::format("\"{}\" has no size, so it cannot have a margin", word), where,
                       "accept it without one");
  const std::int64_t size = parse_size(*scale, margin);
  if (size == 0) {
    return wrong_usage(fmt::format("\"{}\" is not a margin for {}", margin, word), where,
                       scale->percent > 0 ? "write a percentage up to 100, such as 5%"
                                          : "write a duration, such as 4s");
  }
  accepted.margins.emplace(word, size);
  return {};
}

/// The option was split at each comma, but the entry of a race has commas between its tables.
std::vector<std::string> with_whole_entries(const std::vector<std::string>& words) {
  std::vector<std::string> whole;
  for (const std::string& word : words) {
    if (word.starts_with(' ') && !whole.empty() && !accepted_data_in(whole.back()).empty()) {
      whole.back() += ',' + word;
    } else {
      whole.push_back(word);
    }
  }
  return whole;
}

}  // namespace

Checked<void> accept_typed_risks(Acceptance& accepted, const std::vector<std::string>& words) {
  accepted.typed = with_whole_entries(words);
  for (std::string& word : accepted.typed) {
    const std::size_t sign = accepted_data_in(word).empty() ? word.find('=') : std::string::npos;
    const std::string typed = std::exchange(word, word.substr(0, sign));
    Checked<void> ok = check_accepted({word});
    if (ok && sign != std::string::npos)
      ok = rely_on_margin(accepted, word, typed.substr(sign + 1));
    if (!ok) return ok;
  }
  return {};
}

Checked<void> accept_risks_of_file(Acceptance& accepted, const ProjectFile& project) {
  accepted.reasons = project.test.accepted;
  for (const auto& [risk, reason] : accepted.reasons) {
    Checked<void> ok = check_accepted({risk});
    const auto margin = project.test.margins.find(risk);
    if (ok && margin != project.test.margins.end())
      ok = rely_on_margin(accepted, risk, margin->second);
    if (!ok)
      return complain({ExitCode::bad_file, ok.error().what, project.path, {}, ok.error().advice});
  }
  return {};
}

}  // namespace lockstep
