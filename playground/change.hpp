#pragma once
// Edits one value of a scenario, addressed by its path in a scenario file.

#include <optional>
#include <string>
#include <string_view>

#include "core/scenario.hpp"

namespace lockstep::playground {

/// Sets the value at `path`, such as "lock", "lock_settings.lease" or "faults[0].lasts". `value` is
/// written as on the command line. Three paths are operations: "faults+" adds a fault of the given
/// kind, "faults-" removes the fault at the given index, and "seed+" adds to the seed. A change of
/// lock or workload keeps all settings and faults that still apply.
/// Returns an error message and leaves the scenario unchanged if the result cannot be run.
std::optional<std::string> apply_change(Scenario& scenario, std::string_view path,
                                        const std::string& value);

}  // namespace lockstep::playground
