#pragma once
// Finds the lock operations in events that have no lock function: those on Redis keys, on lease
// rows and in stores whose API is HTTP. A refused attempt changes nothing, so its purpose is
// learned from other events.

#include <map>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "programs/events/lease_rows.hpp"
#include "programs/events/stored_locks.hpp"

namespace lockstep::events {

class LockReader {
 public:
  /// Learning from an event twice changes nothing.
  void learn(const Event& event);
  /// Adds the operations to the event's locks, in place of those that an earlier call has added.
  void add_locks(Event& event) const;

 private:
  /// What a script has done to one of its declared keys when it succeeded.
  struct Purpose {
    LockOperation::Kind kind{};
    std::size_t key = 0;  // its position among the parameters
  };

  std::map<std::string, Purpose> purposes_;  // by script
  LeaseRows lease_rows_;
  StoredLocks stored_locks_;
};

}  // namespace lockstep::events
