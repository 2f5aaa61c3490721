#pragma once
// What all processes have in common that are forked to run a plug-in's code.

#include <cstdint>
#include <mutex>

namespace lockstep {

/// To be held from the making of a pipe until the child is there and its end is closed here: a
/// child that inherits the writing end of another's pipe would keep it open. Whoever gets it finds
/// made what the first run of a process makes once: a child gets the statics as another thread has
/// them at that instant, and would wait for ever for one that is half made.
std::mutex& one_fork_at_a_time();

/// What this process has mapped, in bytes.
std::uint64_t mapped_now();

/// Sets a limit of this process (RLIMIT_...) for good.
void limit(int what, std::uint64_t most);

}  // namespace lockstep
