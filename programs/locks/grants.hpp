#pragma once
// Follows each lock through the events of a run: who got it, and how each grant and hold ended.
//
// A hold lasts from the reply that granted the lock until the client sends its release, or checks
// the owner and finds that it has lost the lock. A client that does neither may be using the key as
// a marker, so its hold ends with the grant.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "programs/locks/plain_keys.hpp"

namespace lockstep::locks {

using Grant = ObservedGrant;

struct InferredLocks {
  std::vector<Grant> grants{};  // in the order of `from`
  /// One sentence for each kind of lock that was left out, because it was misread or not
  /// identified.
  std::vector<std::string> left_out{};
  /// Set if two holds overlap, and the events do not show whether that is a violation.
  std::string undecided{};
  KeyShapes plain_keys{};
};

/// The events must have their locks. `record` has the run's faults and the states of its nodes.
/// Other runs may have shown some `plain_keys`. The events of ZooKeeper and etcd get their locks
/// here.
InferredLocks track_grants(EventLog& log, const Record& record, WorldTime now,
                           KeyShapes plain_keys = {});

/// The first attempt that failed while nobody used the lock, because a release had left it with its
/// session. Returns null if there is none. The log must have its grants.
const Event* first_victim_of_leak(const EventLog& log);

}  // namespace lockstep::locks
