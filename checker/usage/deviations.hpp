#pragma once
// Compares a turn with healthy ones. It states differences, and does not say which of them matter.

#include <vector>

#include "checker/usage/turns.hpp"

namespace lockstep {

struct Deviation {
  enum class Kind : std::uint8_t {
    reply,              // `request` failed or had no effect, and no later one made up for that
    lost_reply,         // `request` took effect unknown to its client; `other` is a refused retry
    session,            // `request` releases in another session than that of the acquire `earlier`
    process,            // the same for the process that sent it
    missing_request,    // `usual` did not follow `request`
    missing_condition,  // `request` replaced a rival's write `other`, made since the read `earlier`
    intrusion,          // a rival's change `other` came between the acquire `earlier` and `request`
    early_release  // `request` undid the acquire `earlier` during the hold, or before its write
                   // `other`
  };

  Kind kind{};
  WorldTime at{};
  const Event* request = nullptr;
  const Event* earlier = nullptr;
  const Event* other = nullptr;
  const Event* usual = nullptr;  // from a healthy turn, which may belong to another run
  const LockTurn* turn = nullptr;
  /// The client went on without the lock: no acquire had succeeded, or the lease had run out.
  bool leaves_no_grant = false;
  bool ends_by_itself = false;  // A lease, or the end of a session, removes what the turn wrote.
};

/// Unlike is_same_kind, this ignores the server, because a quorum may differ from turn to turn.
inline bool is_alike(const Event& one, const Event& other) {
  return one.shape == other.shape && one.script == other.script;
}

/// What a request is for.
enum class RequestRole : std::uint8_t { acquire, renew, release, other };
RequestRole role_of(const Event& request);

struct TurnContext {
  const EventLog& log;
  const std::vector<LockTurn>& healthy;
  WorldTime until{};     // Later requests do not count.
  bool overlap = false;  // There are two turns, and their holds overlapped at `until`.
};

/// In order of time.
std::vector<Deviation> deviations_of(const std::vector<LockTurn>& turns, const LockData& data,
                                     const TurnContext& context);

}  // namespace lockstep
