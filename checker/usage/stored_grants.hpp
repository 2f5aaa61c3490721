#pragma once
// For how long each store kept a lock for a client, whatever that client believed.

#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep {

struct StoredGrant {
  enum class End : std::uint8_t {
    unseen,    // It may have lasted until the end of the run.
    released,  // by its client, which may also close its connection or file
    removed,   // by another client
    expired,
    taken_over
  };

  const Event* taken_by;
  const LockOperation* operation;  // of that event
  std::string store;               // empty for a file
  WorldTime from{};
  WorldTime expires = never;  // never if no request shows its lease
  WorldTime to = never;
  End end = End::unseen;

  const std::string& client() const { return taken_by->client; }
  const std::string& lock() const { return operation->lock; }
};

/// The store that got the request; empty for a call on a file.
std::string store_of(const Event& event, const EventLog& log);

/// The exclusive locks that outlast a transaction, in the order in which they were taken. The
/// record must have events.
std::vector<StoredGrant> stored_grants_in(const Record& record);

/// Whether a session still has a lock that its client has tried in vain to release.
bool has_failed_to_release(const Record& record);

}  // namespace lockstep
