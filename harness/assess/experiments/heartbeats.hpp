#pragma once
// A holder has least of its lease left just before a renewal, so a margin is measured there.

#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::assess {

/// A holder's request that may keep its lock alive.
struct Heartbeat {
  std::string client;
  WorldTime sent;
  Duration silence;  // since the previous one, or since the grant
  WorldTime end_of_hold;
};

/// For each kind of heartbeat in a run without faults, the one after the longest silence. If no
/// request is known to renew the lock, any that the holder sends to the lock's server may do so.
std::vector<Heartbeat> riskiest_heartbeats(const Outcome& fault_free);

/// For each hold in a model's traced run without faults, the holder's message to a server after the
/// longest silence. Any message keeps a session alive.
std::vector<Heartbeat> session_heartbeats(const Outcome& fault_free);

/// The scenario of that run, in which the fault begins just before the heartbeat is sent.
Scenario with_fault_before(const Heartbeat& heartbeat, Fault fault, const Outcome& fault_free);

}  // namespace lockstep::assess
