#pragma once
// The aliases of settings. They are resolved on input, so results and saved files have
// only one name for each thing. A plugin's own setting takes priority over an alias.

#include <string>

#include "cli/requests.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// Resolves the settings if the request names a lock and not a file.
void resolve_aliases(ScenarioRequest& request);

}  // namespace lockstep
