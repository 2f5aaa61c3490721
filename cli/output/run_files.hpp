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

/// scenario.toml, outcome.json, history.jsonl, history.pb and the reports. The background is for
/// the run's page.
std::vector<OutputFile> files_of(const ExplainedRun& run,
                                 const reports::Background& background = {});
/// One of these reports.
std::string written(const Report& report, const ExplainedRun& run, reports::Background background);

/// What the page of this saved scenario's run tells beside it: where the bug comes from, and the
/// same run with its fix.
reports::Background background_of(const Outcome& outcome, const NamedScenario& saved);

/// A paragraph about a built-in scenario, in one line.
Fact story_fact(std::string label, std::string paragraph, Fact::Kind kind = Fact::Kind::detail);

/// One file for each node, such as node.db-1.log.
std::vector<OutputFile> log_files(const std::vector<NodeLog>& logs,
                                  const std::string& prefix = "node.");

}  // namespace lockstep
