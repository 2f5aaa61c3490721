#pragma once
// What /proc tells of a thread's signals: the kernel delivers them, and we ask whether it will.

#include <cstdint>
#include <memory>
#include <vector>

#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// One bit for each signal, from the lowest for signal 1.
struct Signals {
  std::uint64_t own = 0;     // pending, for the thread alone
  std::uint64_t shared = 0;  // pending, for whichever thread of its process
  std::uint64_t blocked = 0;
  std::uint64_t ignored = 0;
  std::uint64_t caught = 0;
  explicit Signals(int tid);
};

/// Whether a signal ends the wait in which `thread` stands. `all`: every thread of the node.
bool is_interrupted(const Thread& thread, const std::vector<std::unique_ptr<Thread>>& all);

/// Whether other signals end the thread's call than those that it doesn't block elsewhere.
bool has_signals_of_its_own(const Thread& thread);

/// Whether the thread's call could be waiting for a signalfd.
bool may_read_signalfd(const Thread& thread);

/// Whether SA_RESTART applies to the thread's call (signal(7)).
bool is_restartable(const Thread& thread);

/// Whether the kernel is certain to have chosen this thread for the signal that interrupts it.
bool gets_the_signal(const Thread& thread, const std::vector<std::unique_ptr<Thread>>& all);

/// Whether `signal` stops the process, as SIGSTOP does.
bool is_stopping(const Process& process, int signal);

/// Whether `signal` will end the process, whose threads all stand.
bool is_fatal(const Process& process, int signal);

}  // namespace lockstep::programs
