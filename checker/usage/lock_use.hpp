#pragma once
// Learns a reported lock from its use, without knowing what any request means. The requests that
// lead up to a hold are an attempt, and so are equal requests that lead to none.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/events.hpp"

namespace lockstep {

struct LockUse {
  /// The keys, tables, nodes and files of its attempts, without their IDs.
  std::set<std::string> data{};
  /// Hashes of the requests of an attempt. Empty if they are invisible, as datagrams are.
  std::set<std::uint32_t> attempts{};
};
using LockUses = std::map<std::string, LockUse>;  // by the name in the `holds` line

/// The locks, tables and keys of a request without their IDs, or else the server that keeps them.
std::set<std::string> data_of(const Event& event);

/// The record's holds must be reported ones.
LockUses learn_lock_uses(const Record& record, const EventLog& log);

/// The lock that this request asks for; null if there is none, or if it may be several.
const std::string* lock_attempted_by(const Event& request, const LockUses& uses);

/// A scenario keeps the attempts, because a fault may prevent the first hold of its own run. The
/// text has a line for each lock: its hashes with commas between them, a space, and its name.
std::string text_of(const LockUses& uses);
/// Ignores what it cannot read.
LockUses lock_uses_in(std::string_view text);

}  // namespace lockstep
