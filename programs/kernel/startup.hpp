#pragma once
// The startup of a node's first program lasts until its first syscall that concerns more than its
// own files, the machine or the time. No other node can observe it, so it runs ahead of the
// simulation without yielding.

namespace lockstep::programs {

/// Whether the syscall with that number can be part of a startup.
bool is_startup_syscall(int number);

}  // namespace lockstep::programs
