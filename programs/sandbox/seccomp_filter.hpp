#pragma once
// The seccomp filter that decides which syscalls of a real program Lockstep intercepts.

#include <linux/filter.h>

#include <vector>

namespace lockstep::programs {

/// The filter reports every call in syscalls/table.hpp and in refusals.hpp, gives fixed answers to
/// two more, and lets Linux execute the rest.
std::vector<sock_filter> make_seccomp_filter(bool is_container = false);

}  // namespace lockstep::programs
