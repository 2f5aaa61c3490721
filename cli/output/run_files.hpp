#pragma once
// The files of one finished run.

#include <optional>
#include <vector>

#include "cli/output/folder.hpp"
#include "core/outcome.hpp"
#include "engine/named_scenarios.hpp"
#include "engine/single_run.hpp"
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

/// What the page of this saved scenario's run tells beside it: where the bug comes from, and the
/// same run with its fix.
reports::Background background_of(const Outcome& outcome, const NamedScenario& saved);

/// One file for each node, such as node.db-1.log.
std::vector<OutputFile> log_files(const std::vector<NodeLog>& logs,
                                  const std::string& prefix = "node.");

}  // namespace lockstep
