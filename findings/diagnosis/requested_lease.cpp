#include "findings/diagnosis/requested_lease.hpp"

#include <string>

#include "core/events.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep {

Duration lease_of(const Outcome& outcome, const Belief& hold) {
  const Duration known = lease_of(outcome);
  if (known > Duration::zero() || !outcome.record.events) return known;
  const std::string client = client_name(outcome.record, hold.process);
  Duration requested{};
  for (const Event& event : outcome.record.events->events) {
    if (event.sent > hold.from) break;
    if (event.client != client) continue;
    for (const DataAccess& access : event.accesses) {
      // A key has the name that the program gave to its lock, and a lease of etcd has none.
      const bool is_for_lock =
          is_over_http(event.protocol) || access.object.find(hold.lock) != std::string::npos;
      if (is_for_lock && access.ttl > Duration::zero()) requested = access.ttl;
    }
  }
  return requested;
}

}  // namespace lockstep
