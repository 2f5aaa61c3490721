#pragma once

#include "programs/calls/call.hpp"

namespace lockstep::programs {

/// Waits as long as the node's disk takes to flush.
Task<void> await_disk(Kernel& kernel);

}  // namespace lockstep::programs
