#pragma once
// The result of a property as reports show it. Status alone cannot distinguish a pass from a
// metric, or an inconclusive check from one that the run never exercised.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/verdict.hpp"

namespace lockstep {

enum class CheckResult : std::uint8_t { pass, fail, unknown, not_tested, metric };

/// The value of the JSON field `result`.
constexpr std::string_view name_of(CheckResult result) {
  switch (result) {
    case CheckResult::pass: return "pass";
    case CheckResult::fail: return "fail";
    case CheckResult::unknown: return "unknown";
    case CheckResult::not_tested: return "not-tested";
    case CheckResult::metric: return "metric";
  }
  return "?";
}

/// The word for a table cell.
constexpr std::string_view label_of(CheckResult result) {
  switch (result) {
    case CheckResult::pass: return "PASS";
    case CheckResult::fail: return "FAIL";
    case CheckResult::unknown: return "UNKNOWN";
    case CheckResult::not_tested: return "NOT TESTED";
    case CheckResult::metric: return "INFO";
  }
  return "?";
}

CheckResult check_result(const Verdict& verdict);

/// Whether the property says that something bad never happens. Progress and metrics do not.
bool is_safety_property(std::string_view property);

/// Whether some safety property passed or was violated. If none did, the run tested nothing.
bool tested_safety(std::span<const Verdict> verdicts);

/// The names of the properties that were not tested, without metrics.
std::vector<std::string> untested_properties(std::span<const Verdict> verdicts);

}  // namespace lockstep
