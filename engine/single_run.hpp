#pragma once
// Runs one scenario, and the further runs that explain its failure. Every command uses this, so all
// of them show one cause.

#include <memory>

#include "core/outcome.hpp"
#include "engine/named_scenarios.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "harness/assess/status/run_report.hpp"
#include "harness/contained.hpp"

namespace lockstep {

/// Runs and takes the time. What needs a plug-in runs in a process of its own first, and here only
/// when it came to an end there; Outcome::diverged says whether it was always the same run.
struct TimedOutcome {
  Outcome outcome;
  Duration wall{};
};
TimedOutcome timed_run(const Scenario& scenario, bool trace, const Bounds& bounds = {});

/// Repeats the run to find the faults that its failure needs, and to verify a fix. Set
/// Outcome::kept_for first. `fixed` is the fixed version of a saved scenario, and `again` gives
/// the command of a fix. Does nothing for a run that is too long to be repeated.
void add_counterfactuals(Outcome& outcome, const NamedScenario* fixed = nullptr,
                         const CommandWithLock& again = {});

struct RunJob {
  std::vector<std::string> required{};   // the properties of --require
  const NamedScenario* saved = nullptr;  // the built-in scenario that the user named
  Bounds bounds{};
  bool always_traces = true;  // Otherwise only a run with a violation gets a trace.
};

/// A run with a violation has its counterfactuals, and Outcome::kept_for selects the property of
/// the report's finding.
struct ExplainedRun {
  Outcome outcome;
  Duration wall{};
  TestReport report{};
};
ExplainedRun explained_run(const Scenario& scenario, const RunJob& job = {});

/// The fixed version of a saved scenario, with the seed of `outcome`. Null if there is none, or if
/// the run is too long to be repeated.
std::shared_ptr<const Outcome> run_with_fix(const Outcome& outcome, const NamedScenario& saved);

/// Runs real programs until the inspection freezes them. Returns why the run ended, if it failed.
std::string run_until_frozen(const Scenario& scenario, Inspection& inspection);

/// Whether a short run of the lock has the same digest with and without a trace.
bool is_deterministic_lock(std::string_view lock);

}  // namespace lockstep
