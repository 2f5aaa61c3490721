#pragma once
// Looks up what a request did to a lock.

#include <string>
#include <vector>

#include "core/events.hpp"

namespace lockstep {

using Requests = std::vector<const Event*>;

/// The event's operation of this kind on `lock`, or on any lock if that is empty; else null.
const LockOperation* operation_of(const Event& event, LockOperation::Kind kind,
                                  const std::string& lock = {});
/// The same for a release or a removal.
const LockOperation* release_of(const Event& event, const std::string& lock);

}  // namespace lockstep
