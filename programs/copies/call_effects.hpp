#pragma once
// Which syscalls change a process's state in Linux, and which memory Linux reads for them.

#include <linux/seccomp.h>

#include <cstdint>
#include <span>

#include "programs/copies/arena.hpp"

namespace lockstep::programs {

enum class CallEffect : std::uint8_t {
  none,        // It changes at most the caller's memory, so a stand-in need not make it.
  repeatable,  // A stand-in that makes it with the same inputs gets into the same state.
  unknown,
};

CallEffect effect_of(const seccomp_data& call);
/// The calls that have no effect with any arguments.
std::span<const int> calls_without_effect();
/// The memory of a repeatable call. It may include more than Linux reads.
MemoryCopies inputs_of(const seccomp_notif& call);

}  // namespace lockstep::programs
