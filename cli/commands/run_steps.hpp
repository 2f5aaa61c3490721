#pragma once
// Repeats a saved run with tracing on, and shows it step by step.

#include <cstdint>
#include <string>

#include "cli/input/scenario_source.hpp"
#include "cli/verbs.hpp"

namespace lockstep {

/// A file of the same name takes priority.
bool is_built_in_scenario(const std::string& run);

enum class StepsUse : std::uint8_t {
  files_only,   // It prints nothing.
  by_property,  // The lock's guarantees decide the exit code.
  by_status     // The status of a run that is no finding decides it, as in `lockstep test`.
};

/// Writes the files that the request asks for, and prints the steps or their JSON.
Checked<ExitCode> show_steps(const ExplainRequest& request, const SavedRun& saved, StepsUse use,
                             const VerbContext& context);

/// Loads the run that the request names, and then shows it.
Checked<ExitCode> show_steps(const ExplainRequest& request, StepsUse use,
                             const VerbContext& context);

}  // namespace lockstep
