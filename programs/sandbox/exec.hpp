#pragma once
// Traces a process through execve, and prepares the new program before its first instruction.

#include <linux/seccomp.h>

#include <cstdint>
#include <optional>

#include "core/result.hpp"

namespace lockstep::programs {

/// Lets Linux execute the intercepted execve `call` of the process `leader`. In the new program,
/// the AT_RANDOM bytes derive from `seed`, and the process's descriptor `page_file` is mapped as
/// the time page and vDSO. Returns execve's result: 0 or an errno.
/// Unless `entry` is 0, the thread continues there instead of in the new program.
Result<int> follow_exec(int listener, const seccomp_notif& call, int leader, std::uint64_t seed,
                        int page_file, std::uint64_t entry);

/// Replies to a seccomp notification, and retries after EINTR.
void send_reply(int listener, const seccomp_notif_resp& reply);

/// Receives a call that a thread is known to be about to make. There is none if it does not.
std::optional<seccomp_notif> receive_call(int listener);

}  // namespace lockstep::programs
