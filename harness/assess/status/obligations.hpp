#pragma once
// Decides whether the search under faults has tested each load, each lock and the requested runs.
// These become entries of the test's ledger.

#include <optional>
#include <string>
#include <vector>

#include "harness/assess/status/gaps.hpp"

namespace lockstep::assess {

struct Obligation {
  std::string name;
  /// Why it was not tested. The text completes "... was not tested, because".
  std::optional<Gap> obstacle{};
  bool is_violated = false;
};

std::vector<Obligation> load_obligations(const Findings& findings, const SearchScope& scope);
std::vector<Obligation> lock_obligations(const Findings& findings, const SearchScope& scope);
/// Returns nothing unless the user has asked for a number of runs.
std::optional<Obligation> run_obligation(const Findings& findings, const SearchScope& scope);

}  // namespace lockstep::assess
