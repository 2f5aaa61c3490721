#pragma once
// Goes with a process into its new program, and prepares that before its first instruction.

#include <linux/seccomp.h>

#include <cstdint>

#include "core/result.hpp"

namespace lockstep::programs {

/// Lets the process that stands in the execve `call` go through it. In the new program libc's
/// random bytes come from `seed`, and clocks are read from the page whose file it has as
/// `page_file`. Returns what execve did: 0, or an errno. `leader` is the id of its process.
Result<int> follow_exec(int listener, const seccomp_notif& call, int leader, std::uint64_t seed,
                        int page_file);

/// Answers a notification, whatever interrupts us.
void answer(int listener, const seccomp_notif_resp& reply);

}  // namespace lockstep::programs
