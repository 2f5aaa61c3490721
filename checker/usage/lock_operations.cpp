#include "checker/usage/lock_operations.hpp"

#include <algorithm>

namespace lockstep {

const LockOperation* operation_of(const Event& event, LockOperation::Kind kind,
                                  const std::string& lock) {
  const auto found = std::ranges::find_if(event.locks, [&](const LockOperation& one) {
    return one.kind == kind && (lock.empty() || one.lock == lock);
  });
  return found == event.locks.end() ? nullptr : &*found;
}

const LockOperation* release_of(const Event& event, const std::string& lock) {
  using LockKind = LockOperation::Kind;
  const LockOperation* found = operation_of(event, LockKind::release, lock);
  if (found == nullptr) found = operation_of(event, LockKind::remove, lock);
  if (found == nullptr) found = operation_of(event, LockKind::release_all);
  // If only the server knows which lock was released, it may be this one.
  for (const LockOperation& one : event.locks) {
    if (found == nullptr && one.kind == LockKind::release && !one.is_identified && one.succeeded)
      found = &one;
  }
  return found;
}

}  // namespace lockstep
