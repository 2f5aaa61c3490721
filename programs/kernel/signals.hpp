#pragma once
// Linux delivers the signals of real programs. These functions read /proc to predict their effect.

#include <cstdint>
#include <memory>
#include <vector>

#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// A thread's signal sets. Bit 0 is signal 1.
struct Signals {
  std::uint64_t own = 0;     // pending for this thread
  std::uint64_t shared = 0;  // pending for any thread of the process
  std::uint64_t blocked = 0;
  std::uint64_t ignored = 0;
  std::uint64_t caught = 0;
  explicit Signals(int tid);
};

/// Whether a signal ends the thread's current wait. `all` holds every thread of the node.
bool is_interrupted(const Thread& thread, const std::vector<std::unique_ptr<Thread>>& all);

/// Whether the thread's call replaces its signal mask, as ppoll and sigtimedwait do.
bool has_own_signal_mask(const Thread& thread);

/// Whether the thread's call could be waiting for a signalfd.
bool may_read_signalfd(const Thread& thread);

/// Whether SA_RESTART applies to the thread's call (signal(7)).
bool is_restartable(const Thread& thread);

/// Whether Linux is certain to have chosen this thread for the signal that interrupts it.
bool gets_the_signal(const Thread& thread, const std::vector<std::unique_ptr<Thread>>& all);

/// Whether a stop under ptrace would make a running thread take a signal that waits for another
/// one.
bool would_take_signal(int tid);

/// Whether `signal` stops the process, as SIGSTOP does.
bool is_stopping(const Process& process, int signal);

/// Whether the process has ended, or has got a signal that will end it.
bool is_dying(const Process& process);

/// Whether `signal` will end the process. All of its threads must be blocked in syscalls.
bool is_fatal(const Process& process, int signal);

}  // namespace lockstep::programs
