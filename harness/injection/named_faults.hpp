#pragma once
// The faults of `lockstep test` that are narrower than their kinds: `client-crash` is a `crash` of
// a client, and never of a server. DrawOptions::faults can have these names besides the kinds.

#include <string>
#include <string_view>
#include <vector>

#include "findings/fault_table.hpp"
#include "harness/draw.hpp"

namespace lockstep {

struct NamedFault {
  FaultId id;
  bool hits_client;  // It otherwise hits a server, or a link.
  /// As FaultKind::draw. It is null for a failover, which the lock's own recipe injects.
  Fault (*draw)(Random& random, const Cluster& cluster, Duration within);
};

/// Returns null if the name is a kind that means nothing narrower, or a plugin's own fault.
const NamedFault* find_named_fault(std::string_view name);

/// The kinds that a name or a kind injects.
std::vector<std::string> kinds_behind(const std::string& name);

/// Why the scenario has nothing that this name or kind could hit; empty if it has.
std::string why_impossible(const DrawOptions& options, const std::string& name);

/// Gives a scenario the setup that the named faults have in `lockstep test`, and adds a failover if
/// that is one of them. The settings in DrawOptions::given stay as they are.
void prepare_for_named_faults(Scenario& scenario, const DrawOptions& options, Random random);

}  // namespace lockstep
