#pragma once
// Repeats a saved run with tracing on, and shows it step by step.

#include <cstdint>
#include <string>

#include "cli/input/scenario_file.hpp"
#include "cli/verbs.hpp"

namespace lockstep {

/// A file of the same name takes priority.
bool is_built_in_scenario(const std::string& run);

enum class StepsUse : std::uint8_t { files_only, printed };

/// Writes the files that the request asks for, and prints the steps or their JSON.
Checked<ExitCode> show_steps(const ReplayRequest& request, const SavedRun& saved, StepsUse use,
                             const VerbContext& context);

/// Loads the run that the request names, and then shows it.
Checked<ExitCode> show_steps(const ReplayRequest& request, const VerbContext& context);

}  // namespace lockstep
