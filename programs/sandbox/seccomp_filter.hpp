#pragma once
// Which syscalls of a real program come to us: a seccomp filter, as seccomp(2) has it.

#include <linux/filter.h>

#include <vector>

namespace lockstep::programs {

/// Notifies of every call in the table (calls/call.hpp), refuses what would reach beyond the
/// program's own world, and lets the kernel answer the rest.
std::vector<sock_filter> make_filter();

}  // namespace lockstep::programs
