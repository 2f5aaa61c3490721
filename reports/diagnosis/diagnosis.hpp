#pragma once
// The diagnosis of a failing run. The terminal, the pages and the exports all render this.

#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/diagnosis/severity.hpp"
#include "reports/diagnosis/story.hpp"

namespace lockstep::reports {

struct Fix {
  std::string text{};       // full sentences; empty if every known fix is already in use
  bool verified = false;    // Lockstep ran the same scenario with this fix, and it did not fail
  std::string command{};    // runs the scenario with the fix; empty if there is no such command
  bool is_fencing = false;  // an unverified fix: a resource that rejects old fencing tokens
};

struct Diagnosis {
  std::size_t verdict = 0;  // the violation that is explained, as an index into Outcome::verdicts
  Severity severity{};
  std::optional<Assumption> assumption{};  // the one that did not hold, if it is known
  std::string title{};                     // the kind of cause: "Lease expired during a pause"
  std::string result{};  // "2 updates lost; two clients thought they held the lock"
  std::string cause{};   // "client-1 was paused for 12 s, and its 10 s lease expired."
  /// The faults that `cause` names, as indices into Scenario::faults. The failure goes away without
  /// any one of them.
  std::vector<std::size_t> faults{};
  std::vector<StoryStep> evidence{};  // the deciding events, in order of time
  Fix fix{};
  /// The name of the explained property. For "program-error", `verdict` has no meaning.
  std::string property{};
  std::string protection{};     // a sentence if the resource rejected the stale holder; else empty
  bool needs_no_fault = false;  // the failure is known to happen without any fault
};

/// Explains the incident that damaged data, or else the worst violation. Outcome::kept_for selects
/// another property. The evidence needs Outcome::trace, and faults and verified fixes need
/// Outcome::counterfactuals. Returns nothing if no property was violated, unless Outcome::kept_for
/// has "program-error" and a client program exited with an error.
std::optional<Diagnosis> diagnose(const Outcome& outcome);

}  // namespace lockstep::reports
