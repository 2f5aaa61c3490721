#include "cli/check/initial_state.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "checker/symbols.hpp"
#include "formats/history/op_field.hpp"
#include "formats/import/initial_state.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

/// Registers start with a value. The other models start with a holder, or free.
bool has_values(const Model& model) {
  return model.name == "register" || model.name == "cas-register" || model.name == "kv";
}

bool is_lock(const Model& model) {
  return model.name.ends_with("mutex") || model.name == "lease";
}

/// For each key, tries its observed values in turn as the initial value, until one explains its
/// history.
std::map<std::string, OpValue> infer_initial_values(const CheckCase& checked, Terms terms) {
  terms.witness = terms.core = false;
  auto possible = possible_initial_values(checked.file().history);
  std::map<std::string, OpValue> chosen;
  for (const auto& [key, values] : possible) chosen.emplace(key, values.front());
  std::map<std::string, std::size_t> tried;
  for (bool more = true; more;) {
    more = false;
    HistoryFile file = checked.file();
    prepend_initial_writes(file, chosen);
    const auto operations = operations_of(file.history);
    if (!operations) break;
    const Judged judged = checked.model.check(*operations, terms);
    if (!judged) break;
    for (const KeyResult& finding : judged->findings) {
      const auto values = possible.find(finding.key);
      if (finding.status != Status::violated || values == possible.end()) continue;
      const std::size_t next = ++tried[finding.key];
      if (next > values->second.size()) continue;
      more = true;
      if (next == values->second.size()) {
        chosen.erase(finding.key);  // no value fits, so check it as without --initial
      } else {
        chosen[finding.key] = values->second[next];
      }
    }
  }
  return chosen;
}

}  // namespace

Checked<void> apply_initial_state(CheckCase& checked, const Terms& terms) {
  if (!checked.request.initial) return {};
  const std::string& initial = *checked.request.initial;
  HistoryFile& file = checked.recorded.file;
  if (is_lock(checked.model)) {
    if (initial != "unknown") {
      return wrong_usage(
          "for a lock, --initial accepts only \"unknown\"", "--initial " + initial,
          "use --initial unknown if a client may have held the lock before the history began");
    }
    prepend_initial_acquires(file);
    return {};
  }
  if (!has_values(checked.model)) {
    return wrong_usage(fmt::format("--initial applies to registers and locks, not to the {} model",
                                   checked.model.name),
                       "--initial " + initial);
  }
  if (initial != "unknown") {
    const auto number = whole_number(initial);
    prepend_initial_writes(
        file, value_for_each_key(file.history, number ? OpValue{*number} : OpValue{initial}));
    return {};
  }
  const std::map<std::string, OpValue> chosen = infer_initial_values(checked, terms);
  prepend_initial_writes(file, chosen);
  for (const auto& [key, value] : chosen) {
    if (file.notes.size() > 20) break;
    add_note(file, fmt::format("{} is assumed to start with the value {}",
                               key.empty() ? "the register" : key, to_text(value)));
  }
  return {};
}

std::string initial_state_hint(const CheckCase& checked, const Judgement& judgement) {
  if (judgement.status != Status::violated || checked.request.initial) return {};
  if (is_lock(checked.model)) {
    if (!starts_with_release(checked.file().history)) return {};
    return "a client releases a lock that it did not acquire. If it held the lock before the "
           "history began, add --initial unknown";
  }
  if (!has_values(checked.model)) return {};
  const auto possible = possible_initial_values(checked.file().history);
  for (const KeyResult& finding : judgement.findings) {
    const auto values = possible.find(finding.key);
    if (finding.status != Status::violated || values == possible.end()) continue;
    return fmt::format(
        "{} is read before any write has returned. If that is the initial value, add --initial {} "
        "or --initial unknown",
        to_text(values->second.front()), shell_word(to_text(values->second.front())));
  }
  return {};
}

}  // namespace lockstep
