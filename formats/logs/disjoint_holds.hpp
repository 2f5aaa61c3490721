#pragma once
// A "no" that was bound to come: holds of several files that, as they were read, could never have
// met.

#include <span>
#include <string>

#include "formats/logs/lock_event.hpp"

namespace lockstep {

/// A doubt where a lock was taken at no known time; a note where hosts have no lock in common.
void tell_what_cannot_meet(LockLog& log, std::span<const std::string> files);

}  // namespace lockstep
