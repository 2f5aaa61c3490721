#pragma once
// A fix that names another lock is useful only if that lock gets the user's setup.

#include "cli/requests.hpp"

namespace lockstep {

/// Gives `other` the workload, the clients, the duration and the settings of `typed`. It leaves out
/// the settings that its own lock does not have, and those that it sets itself. Nothing is added
/// unless both requests name a lock.
ScenarioRequest with_setup_of(const ScenarioRequest& typed, ScenarioRequest other);

}  // namespace lockstep
