#pragma once

#include "programs/syscalls/table.hpp"

namespace lockstep::programs {

/// Waits as long as the node's disk takes to flush.
Task<void> await_disk(Kernel& kernel);

}  // namespace lockstep::programs
