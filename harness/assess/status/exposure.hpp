#pragma once
// What one run shows about a lock's margins.

#include <optional>
#include <string>

#include "core/outcome.hpp"

namespace lockstep::assess {

/// The longest time for which a holder went on after its lease had expired; zero if none did.
Duration overrun_in(const Record& record);

/// Whether safety was violated, or would have been if a rival had come at the right moment.
bool is_exposed(const Outcome& outcome);

Duration longest_hold_in(const Record& record);

struct Refusal {
  std::string client;
  WorldTime at;
};

/// When a client last asked for the lock of this reported hold in vain. It is just before the hold
/// if its client was waiting to be woken, and nothing if the requests show neither.
std::optional<Refusal> last_refusal_before(const Belief& hold, const Record& record);

/// The longest time from a holder's crash to the next grant. It counts only crashes after which a
/// rival was seen to wait, and no other fault came.
std::optional<Duration> time_blocked_by_crash(const Record& record);

}  // namespace lockstep::assess
