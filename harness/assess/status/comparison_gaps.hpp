#pragma once
// Decides whether a test needs the comparison with serial orders, and what that has left open.

#include <string>
#include <vector>

#include "findings/gap.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/directed/races/race_search.hpp"

namespace lockstep::assess {

/// How a report names the comparison.
constexpr const char* overlapping_requests = "overlapping requests against their serial orders";
/// And the same search if only the invariants count.
constexpr const char* overlaps_under_invariants = "requests that overlap at each statement";

/// Whether the load has succeeded, but the run had neither an invariant nor a lock to check.
bool lacks_only_a_check(const Outcome& run);
/// Whether only the comparison can check these programs.
bool needs_comparison(const Findings& findings);

struct ComparisonScope {
  bool is_only_check = false;
  bool compares_data = true;
  /// The user accepts every race, and neither an invariant nor the status depends on the search.
  bool accepts_all = false;
  std::vector<std::string> accepted{};  // see directed::RaceOptions
};

/// Whether it has found a race, or has made every experiment that a pass needs.
bool has_result(const directed::RaceResult& result);
/// Apart from those of its ledger.
std::vector<Gap> comparison_gaps(const directed::RaceResult& result, const ComparisonScope& scope);

}  // namespace lockstep::assess
