#pragma once
// Repeats a saved run with tracing on, and shows it step by step.

#include <string>

#include "cli/input/scenario_source.hpp"
#include "cli/verbs.hpp"

namespace lockstep {

/// A file of the same name takes priority.
bool is_built_in_scenario(const std::string& run);

/// Writes the files that the request asks for, and prints the steps or their JSON if `prints`.
/// Returns the exit code of the run.
Checked<ExitCode> show_steps(const ExplainRequest& request, const SavedRun& saved, bool prints,
                             const VerbContext& context);

}  // namespace lockstep
