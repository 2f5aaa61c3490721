#pragma once
// Follows each key that belongs to a ZooKeeper session or an etcd lease, as its owner saw it.
// Locks, semaphores, elections and registries all have such keys, and this does not tell them
// apart.

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep {

struct SessionEntry {
  std::string store;
  std::string key;
  std::int64_t session = 0;
  std::int64_t revision = 0;  // of its creation in etcd
  const Event* creation = nullptr;
  bool is_from_lock_service = false;
  Duration ttl{};       // zero if no event shows its session
  WorldTime expires{};  // at the earliest, with all renewals of the run

  /// The owner's listings of the key's siblings, in which others were ahead.
  std::vector<const Event*> waits{};
  std::string predecessor{};      // in the last of them
  const Event* watch = nullptr;   // of that predecessor
  const Event* wakeup = nullptr;  // showed that the predecessor is gone
  const Event* turn = nullptr;    // the first listing with nobody ahead

  std::vector<const Event*> refusals{};  // of other clients that tried to create the key
  const Event* found_gone = nullptr;     // the owner's read that missed the key
  const Event* release = nullptr;        // the owner's first delete, or the close of its session
  bool was_released = false;             // That request found the key or the session.
  const Event* deleted_by = nullptr;     // another client's delete

  const std::string& client() const { return creation->client; }
};

/// In the order of their requests. They point into the log.
std::deque<SessionEntry> session_entries(const EventLog& log);

}  // namespace lockstep
