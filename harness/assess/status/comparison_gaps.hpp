#pragma once
// Decides whether a test needs the comparison with serial orders, and what that has left open.

#include <string>
#include <vector>

#include "core/gap.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/directed/serial_oracle.hpp"

namespace lockstep::assess {

/// How a report names the comparison.
constexpr const char* overlapping_requests = "overlapping requests against their serial orders";

/// Whether the load has succeeded, but the run had neither an invariant nor a lock to check.
bool lacks_only_a_check(const Outcome& run);
/// Whether only the comparison can check these programs.
bool needs_comparison(const Findings& findings);

struct ComparisonScope {
  bool is_only_check = false;
  bool has_load_with_steps = false;
  std::vector<std::string> accepted{};  // see DataComparison
};

/// Whether it has found a difference, or has made every comparison that a pass needs.
bool has_result(const directed::OracleResult& result);
std::vector<Gap> comparison_gaps(const directed::OracleResult& result,
                                 const ComparisonScope& scope);

}  // namespace lockstep::assess
