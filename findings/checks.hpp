#pragma once
// The result of each property in a run or a sweep, and the gaps that follow from those results.

#include <string>
#include <string_view>
#include <vector>

#include "checker/check_result.hpp"
#include "core/outcome.hpp"
#include "findings/gap.hpp"

namespace lockstep {

struct CheckRow {
  std::string property{};
  CheckResult result{};
  bool is_required = true;  // The status is no PASS if it fails or is inconclusive.
  std::string text{};
};

/// `named` has the properties of --require. Without any, those are required that the lock
/// guarantees or that are about the data, for which `by_default` is true.
bool is_required(std::string_view property, bool by_default, const std::vector<std::string>& named);

/// One row for each verdict, and for each named property that has none.
std::vector<CheckRow> checks_of(const Outcome& outcome, const std::vector<std::string>& named);
/// Adds a row for each named property that does not apply to the scenario.
void add_missing_checks(std::vector<CheckRow>& rows, const std::vector<std::string>& named);

/// A required check without a result forbids a pass. One that was not tested is only listed,
/// unless the user has named it.
std::vector<Gap> gaps_of_checks(const std::vector<CheckRow>& rows,
                                const std::vector<std::string>& named);

/// A sentence about the violations that do not count; empty if there are none.
std::string excused_violations(const std::vector<CheckRow>& rows,
                               const std::vector<std::string>& named);

/// " (not guaranteed)" or " (not required)", for a violation that does not count.
std::string_view excuse_suffix(const std::vector<std::string>& named);

/// "two holders", "updates lost": a violation of `property` in a few words.
std::string violation_label(std::string_view property);

}  // namespace lockstep
