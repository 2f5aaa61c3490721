#include "cli/input/required.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checker/violation.hpp"
#include "cli/output/shrink_files.hpp"

namespace lockstep {

Checked<std::vector<std::string>> required_properties(const std::vector<std::string>& names) {
  std::vector<std::string> required;
  for (const std::string& name : names) {
    if (Checked<void> known = check_property(name); !known) {
      known.error().where = "--require " + name;
      return complain(known.error());
    }
    if (std::ranges::find(required, name) == required.end()) required.push_back(name);
  }
  return required;
}

std::string require_flag(const std::vector<std::string>& required) {
  return required.empty() ? "" : fmt::format(" --require {}", fmt::join(required, ","));
}

ExitCode exit_code_of(reports::Answer answer, bool violation_expected) {
  if (answer == reports::Answer::unknown) return ExitCode::undecided;
  if (answer == reports::Answer::error) return ExitCode::internal;
  const bool violated = answer == reports::Answer::fail;
  return violated == violation_expected ? ExitCode::met : ExitCode::violation;
}

void focus_on_required(Outcome& outcome, const std::vector<std::string>& required) {
  const auto is_violated = [&](const std::string& property) {
    return violation_of(outcome, property) != nullptr;
  };
  if (std::ranges::any_of(required, is_violated)) outcome.kept_for = required;
}

}  // namespace lockstep
