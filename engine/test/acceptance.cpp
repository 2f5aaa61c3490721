#include "engine/test/acceptance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "cli/input/fault_names.hpp"
#include "cli/input/unknown_name.hpp"
#include "engine/test/race_test.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep {
namespace {

constexpr std::string_view all_risks = "risks";

/// The names of --faults also work in --accept.
bool names_risk(const std::string& word, const std::string& risk) {
  return word == risk || std::ranges::count(faults_named(word), risk, &FaultType::name) > 0;
}

Checked<void> check_accepted(const std::vector<std::string>& accepted) {
  std::vector<std::string> known{std::string(all_risks)};
  for (const FaultType& type : fault_table) known.emplace_back(type.name);
  known.emplace_back(not_serializable_risk);
  for (const std::string& id : accepted) {
    const auto matches = [&](const std::string& risk) { return names_risk(id, risk); };
    if (id == all_risks || !accepted_data_in(id).empty() || std::ranges::any_of(known, matches))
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

Checked<void> rely_on_margin(TestJob& job, const std::string& word, const std::string& margin) {
  const std::string where = fmt::format("--accept {}={}", word, margin);
  const std::vector<const FaultType*> risks = faults_named(word);
  const FaultScale* const scale = risks.empty() ? nullptr : scale_of(risks.front()->name);
  if (scale == nullptr)
    return wrong_usage(fmt::format("\"{}\" has no size, so it cannot have a margin", word), where,
                       "accept it without one");
  const std::int64_t size = parse_size(*scale, margin);
  if (size == 0) {
    return wrong_usage(fmt::format("\"{}\" is not a margin for {}", margin, word), where,
                       scale->percent > 0 ? "write a percentage up to 100, such as 5%"
                                          : "write a duration, such as 4s");
  }
  for (const FaultType* risk : risks) {
    const FaultScale* const other = scale_of(risk->name);
    if (other != nullptr && other->percent == scale->percent) job.margins.emplace(risk->name, size);
  }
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

Checked<void> accept_typed_risks(TestJob& job) {
  job.request.accepted = with_whole_entries(job.request.accepted);
  for (std::string& word : job.request.accepted) {
    const std::size_t sign = accepted_data_in(word).empty() ? word.find('=') : std::string::npos;
    const std::string typed = std::exchange(word, word.substr(0, sign));
    Checked<void> ok = check_accepted({word});
    if (ok && sign != std::string::npos) ok = rely_on_margin(job, word, typed.substr(sign + 1));
    if (!ok) return ok;
  }
  return {};
}

Checked<void> accept_risks_of_file(TestJob& job, const ProjectFile& project) {
  job.reasons = project.test.accepted;
  for (const auto& [risk, reason] : job.reasons) {
    Checked<void> ok = check_accepted({risk});
    const auto margin = project.test.margins.find(risk);
    if (ok && margin != project.test.margins.end()) ok = rely_on_margin(job, risk, margin->second);
    if (!ok)
      return complain({ExitCode::bad_file, ok.error().what, project.path, {}, ok.error().advice});
  }
  return {};
}

std::optional<std::string> acceptance_of(const TestJob& job, const std::string& risk) {
  const auto covers = [&](const std::string& id) {
    return names_risk(id, risk) || id == all_risks;
  };
  if (const auto exact = job.reasons.find(risk); exact != job.reasons.end()) return exact->second;
  for (const auto& [id, reason] : job.reasons) {
    if (covers(id)) return reason;
  }
  if (std::ranges::any_of(job.request.accepted, covers)) return "";
  return std::nullopt;
}

void check_margins(TestReport& report) {
  for (const Finding& finding : report.findings) {
    const bool is_measured = finding.margin && finding.margin->lease == 0s;
    if (finding.relied_on == 0 || is_measured) continue;
    report.gaps.push_back({GapKind::unmeasured_margin,
                           fmt::format("the margin of {} could not be measured", finding.id),
                           "Give the test more time, or accept this risk without a margin."});
  }
}

}  // namespace lockstep
