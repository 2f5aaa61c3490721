#pragma once
// The aliases of faults and settings. They are resolved on input, so results and saved files have
// only one name for each thing. A plugin's own fault or setting takes priority over an alias.

#include <string>

#include "cli/requests.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// Returns the default fault set's identifier for "default".
std::string resolve_fault_alias(const std::string& name);

/// Resolves the faults, and the settings if the request names a lock and not a file.
void resolve_aliases(ScenarioRequest& request);

}  // namespace lockstep
