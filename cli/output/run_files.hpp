#pragma once
// The files of one finished run.

#include <optional>
#include <vector>

#include "cli/input/saved_scenarios.hpp"
#include "cli/output/folder.hpp"
#include "core/outcome.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "harness/contained.hpp"
#include "reports/html/timeline.hpp"
#include "reports/report.hpp"

namespace lockstep {

/// scenario.toml, outcome.json, history.jsonl, history.pb and the reports. `wall` is how long the
/// run took; the background is for its page.
std::vector<OutputFile> files_of(const Outcome& outcome, std::optional<Duration> wall,
                                 const reports::Background& background = {});
/// One of these reports.
std::string written(const Report& report, const Outcome& outcome,
                    const reports::Background& background);

/// The exit code of a run that was to be safe, or was to break.
ExitCode code_of(const Outcome& outcome, bool violation_expected);

/// Repeats the run to find the faults that its failure needs, and to verify a fix. Set
/// Outcome::kept_for first. `fixed` is the fixed version of a saved scenario, and `again` gives
/// the command of a fix. Does nothing for a run that is too long to be repeated.
void add_counterfactuals(Outcome& outcome, const NamedScenario* fixed = nullptr,
                         const CommandWithLock& again = {});

/// What the page of this saved scenario's run tells beside it: where the bug comes from, and the
/// same run with its fix.
reports::Background background_of(const Outcome& outcome, const NamedScenario& saved);

/// Runs and takes the time. What needs a plug-in runs in a process of its own first, and here only
/// when it came to an end there; Outcome::diverged says whether it was always the same run.
struct TimedOutcome {
  Outcome outcome;
  Duration wall{};
};
TimedOutcome timed_run(const Scenario& scenario, bool trace, const Bounds& bounds = {});

/// One file for each node, such as node.db-1.log.
std::vector<OutputFile> log_files(const std::vector<NodeLog>& logs,
                                  const std::string& prefix = "node.");

}  // namespace lockstep
