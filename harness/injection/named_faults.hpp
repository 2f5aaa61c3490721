#pragma once
// What the names of --faults inject. A name can be narrower than its kind: `client-crash` is a
// `crash` of a client, and never of a server. DrawOptions::faults can have names and kinds.

#include <string>
#include <string_view>
#include <vector>

#include "core/fault_table.hpp"
#include "harness/draw.hpp"

namespace lockstep {

/// The names of fault_table, and then the kinds that have no name there, such as `power-loss`.
std::vector<std::string> fault_names();
bool is_fault_name(std::string_view word);

/// Returns null if the name means its whole kind, or is a plugin's own fault.
const FaultType* find_named_fault(std::string_view name);

/// The main kind that a name or a kind injects.
std::string_view kind_behind(std::string_view name);

/// As FaultKind::draw, for a name or a kind. The lock's own recipe injects a failover instead.
Fault draw_fault(std::string_view name, Random& random, const Cluster& cluster, Duration within);

/// Why the scenario has nothing that this name or kind could hit; empty if it has.
std::string why_impossible(const DrawOptions& options, const std::string& name);

/// Gives a scenario the setup that the named faults have in `lockstep test`, and adds a failover if
/// that is one of them. The settings in DrawOptions::given stay as they are.
void prepare_for_named_faults(Scenario& scenario, const DrawOptions& options, Random random);

}  // namespace lockstep
