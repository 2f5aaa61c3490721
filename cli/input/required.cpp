#include "cli/input/required.hpp"

#include <fmt/format.h>

#include <algorithm>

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

void add_require_hint(TestReport& report) {
  std::vector<std::string> passed;
  std::vector<std::string> failed;
  for (const CheckRow& row : report.checks) {
    if (row.result == CheckResult::pass) passed.push_back(row.property);
    if (row.result == CheckResult::fail) failed.push_back(row.property);
  }
  const std::string intact = worst_harm(passed);
  // Other violations, such as a stuck lock, are too serious to suggest ignoring them.
  if (status_of(report) == TestStatus::risk && report.required.empty() && !intact.empty() &&
      severity_of(failed) == Severity::warning)
    report.facts.push_back({"Hint", "To fail only on damaged data, add --require " + intact + "."});
}

}  // namespace lockstep
