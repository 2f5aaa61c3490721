#pragma once
// The diagnosis of a failing run. The terminal, the pages and the exports all render this.

#include <optional>
#include <string>
#include <vector>

#include "core/experiment.hpp"
#include "core/outcome.hpp"
#include "findings/diagnosis/severity.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep {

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
  /// Such as "lost-update" and "no-lock". They are empty unless the events of real programs show
  /// them.
  std::string anomaly{};
  std::string mechanism{};
  /// The evidence, and all other events of its units of work. Reports number them from 1.
  std::vector<StoryStep> steps{};
  std::string source_help{};  // says how to get source lines that are missing
  /// The statements that open and close the window; empty without an experiment.
  std::vector<StoryStep> window{};
  std::vector<DataDifference> differences{};  // from the control run
  /// The steps are the history of a lock's data, or the messages of peers.
  bool has_lock_history = false;
};

/// The step's unit of work, or else its node.
inline const std::string& actor_of(const StoryStep& step) {
  return step.detail.lane.empty() ? step.who : step.detail.lane;
}
/// The lanes of the units of work, in the order of their first steps.
std::vector<std::string> unit_lanes(const std::vector<StoryStep>& steps);
/// A sentence if some steps may belong to another unit than the one shown; else empty.
std::string uncertainty_of(const std::vector<StoryStep>& steps);

/// Explains the incident that damaged data, or else the worst violation. Outcome::kept_for selects
/// another property. The evidence needs Outcome::trace, and faults and verified fixes need
/// Outcome::counterfactuals. Returns nothing if no property was violated, unless Outcome::kept_for
/// has "program-error" and a client program exited with an error.
std::optional<Diagnosis> diagnose(const Outcome& outcome);

}  // namespace lockstep
