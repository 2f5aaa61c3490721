#pragma once
// The seccomp filter that decides which syscalls of a real program Lockstep intercepts.

#include <linux/filter.h>
#include <linux/seccomp.h>

#include <cstdint>
#include <vector>

namespace lockstep::programs {

/// The filter reports every call in syscalls/table.hpp and in refusals.hpp, gives fixed answers to
/// two more, and lets Linux execute the rest.
/// With `reports_all`, it also reports the calls that a recording needs (copies/start.hpp).
std::vector<sock_filter> make_seccomp_filter(bool is_container, bool reports_all = false);

/// Whether the usual filter reports the call.
bool is_intercepted(const seccomp_data& call, bool is_container);

/// The upper half of the fifth argument of a call that Lockstep injects. Such a call is not
/// recorded.
constexpr std::uint32_t injected_call_mark = 0x4c6b5374;

}  // namespace lockstep::programs
