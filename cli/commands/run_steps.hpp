#pragma once
// Repeats a saved run with tracing on, and shows it step by step.

#include <string>

#include "cli/input/scenario_file.hpp"
#include "cli/verbs.hpp"
#include "engine/single_run.hpp"

namespace lockstep {

/// A file of the same name takes priority.
bool is_built_in_scenario(const std::string& run);
SavedRun as_saved_run(const NamedScenario& named);

/// One run cannot show such a finding, because only its serial orders say what is wrong.
bool is_race(const SavedRun& saved);
/// Tests the finding instead.
Checked<ExitCode> print_race(const SavedRun& saved, VerbContext context);

/// Makes the run, and writes the files that the request asks for.
Checked<ExplainedRun> replayed(const ReplayRequest& request, const SavedRun& saved,
                               const Bounds& bounds, const VerbContext& context);

/// The whole report, and the last steps before the failure.
std::string steps_text(const ReplayRequest& request, const ExplainedRun& run, ExitCode code,
                       const VerbContext& context);

}  // namespace lockstep
