#pragma once
// What the requests of real programs show about their releases.

#include <algorithm>

#include "core/events.hpp"

namespace lockstep {

/// Whether a client released a grant that it had lost, and so ended that of another client.
inline bool has_foreign_release(const Record& record) {
  if (!record.events) return false;
  const std::vector<ObservedGrant>& grants = record.events->grants;
  return std::ranges::any_of(grants, [&](const ObservedGrant& victim) {
    if (!victim.hold.deleted_by || victim.origin == HoldOrigin::guessed_key) return false;
    return std::ranges::any_of(grants, [&](const ObservedGrant& remover) {
      return remover.lock == victim.lock && remover.from < victim.from &&
             remover.hold.release == victim.hold.deleted_by;
    });
  });
}

}  // namespace lockstep
