#pragma once
// Learns a reported lock from its use, without knowing what any request means. The requests that
// lead up to a hold are an attempt, and so are equal requests that lead to none.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/program_run.hpp"

namespace lockstep {

struct LockUse {
  /// The keys, tables, nodes and files of its attempts, without their IDs.
  std::set<std::string> data{};
  /// The requests of an attempt. Empty if they are invisible, as datagrams are.
  std::set<AttemptRequest> attempts{};
};
using LockUses = std::map<std::string, LockUse>;  // by the name in the `holds` line

/// Whether it is a request of the program that could ask for a lock.
bool may_be_attempt(const Event& event, const EventLog& log);

/// The locks, tables and keys of a request without their IDs, or else the server that keeps them.
std::set<std::string> data_of(const Event& event);

/// The record's holds must be reported ones.
LockUses learn_lock_uses(const Record& record, const EventLog& log);

/// The lock that this request asks for; null if there is none, or if it may be several.
const std::string* lock_attempted_by(const Event& request, const LockUses& uses);

/// A scenario keeps the attempts, because a fault may prevent the first hold of its own run. It
/// needs no subject of a request whose shape belongs to one lock.
LockAttempts attempts_to_keep(const LockUses& uses);
/// The attempts that a scenario has kept, with those that its own run shows.
LockUses joined(const LockAttempts& kept, const LockUses& shown);

}  // namespace lockstep
