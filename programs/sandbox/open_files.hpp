#pragma once
// The limit of open files. Lockstep has a descriptor for each socket of a program, and for each
// file with unsynced changes. If they run out, any syscall of any program may fail in a way that
// looks like the program's own mistake.

#include "core/result.hpp"

namespace lockstep::programs {

/// Raises the soft limit to the hard one. Fails if that is less than programs expect, or if nearly
/// all of it is in use. The error names the limit.
Result<void> check_open_files();

}  // namespace lockstep::programs
