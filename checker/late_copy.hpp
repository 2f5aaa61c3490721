#pragma once
// Detects a stale write that the lock's own data store (ResourcePolicy::same_store) accepted
// because the same owner held the lock again.

#include <optional>

#include "core/record.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// A write from a finished critical section that was accepted under a later grant to the same
/// owner. This happens if TCP or a retrying client library delivers a late copy of the write, of
/// the acquire, or of both. It also happens if the client uses one owner name for all acquisitions.
/// The store correctly checks that the owner holds the lock. It still loses an update, because it
/// identifies holders by name and not by grant.
struct LateCopy {
  const ResourceEvent* write = nullptr;
  const Op* sent = nullptr;
  /// The release that ended the critical section. Null if the grant was lost without one.
  const Op* released = nullptr;
  const ServiceEvent* ended = nullptr;  // if `released` is null: how the grant was lost
  const ServiceEvent* grant = nullptr;  // the grant under which the write was accepted
};

/// Returns the first late copy in a record whose resources are in the lock's own store. Ignores
/// copies that change nothing.
std::optional<LateCopy> first_late_copy(const Scenario& scenario, const Record& record);

}  // namespace lockstep
