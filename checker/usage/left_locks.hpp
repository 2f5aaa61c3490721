#pragma once
// Finds a lock that stays taken in its store although its live client no longer holds it.

#include <optional>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/program_run.hpp"

namespace lockstep {

/// A client may have stopped waiting for a reply that took longer.
constexpr Duration longest_prompt_reply = 50ms;

struct LeftLock {
  enum class End : std::uint8_t {
    lease,      // It expired, or another client took it over.
    next_hold,  // of the same client
  };

  std::string lock;                // its key, row or file
  const Event* taken_by;           // The client is the one that left it.
  const Belief* hold = nullptr;    // that ended before; null if there was none, or it was inferred
  const Event* release = nullptr;  // one that did not free it
  const Event* refusal = nullptr;  // of a rival
  bool was_restored = false;       // `taken_by` is a renewal that came after the release.
  WorldTime since{};
  WorldTime until{};
  End end = End::lease;
};

/// Sets ProgramRun::released_locks and ProgramRun::release_time from a run without faults.
void learn_releases(const Record& record, ProgramRun& programs);

/// Whether this run without faults leaves the lock to expire, and not just by an early return.
bool keeps_by_design(const Record& record, const std::string& lock);

/// The first of ProgramRun::released_locks that a client left behind, although it could reach the
/// store and knew that it had the lock. The record must have events.
std::optional<LeftLock> find_left_lock(const Record& record, const ProgramRun& programs);

}  // namespace lockstep
