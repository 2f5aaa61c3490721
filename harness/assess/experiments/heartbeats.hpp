#pragma once
// A holder has least of its lease left just before a renewal or its release, so a margin is
// measured there, for each lock.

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
  Duration lease{};  // zero if no request shows it
  std::string server{};
  Duration lead = 1ms;  // by which the fault comes earlier
};

/// For each lock and each kind of heartbeat in a run without faults, the one after the longest
/// silence. If no request is known to renew the lock, any that the holder sends to the lock's
/// server may do so. The end of a hold is a kind too, if `with_ends`. Those with least lease left
/// come first.
std::vector<Heartbeat> riskiest_heartbeats(const Outcome& fault_free, bool with_ends = false);

/// For the longest hold of each lock, its first request that is not about the lock, or else its
/// beginning. The silence is the whole hold. It is empty if all holds are alike.
std::vector<Heartbeat> beginnings_of_longest_holds(const Outcome& fault_free);

/// For each hold in a model's traced run without faults, the holder's message to a server after the
/// longest silence. Any message keeps a session alive.
std::vector<Heartbeat> session_heartbeats(const Outcome& fault_free);

/// The scenario of that run, in which the fault begins just before the heartbeat is sent.
Scenario with_fault_before(const Heartbeat& heartbeat, Fault fault, const Outcome& fault_free);

}  // namespace lockstep::assess
