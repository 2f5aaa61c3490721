#pragma once
// lockstep replay --until: freezes a run of real programs, and looks at its state.

#include "cli/verbs.hpp"
#include "core/scenario.hpp"

namespace lockstep {

Checked<ExitCode> freeze_run(const ReplayRequest& request, const Scenario& scenario,
                             VerbContext context);

}  // namespace lockstep
