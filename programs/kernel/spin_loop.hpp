#pragma once
// Switches away from a thread that waits in a loop without a syscall.
//
// Real time only decides when Lockstep looks at a thread. It then executes single instructions
// until all registers and all written memory repeat. That proves that the number of iterations has
// no effect. The thread leaves the loop at a repeatable instant, so the run is the same every time.

#include <map>
#include <string>
#include <utility>

#include "programs/arch/arch.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// The contents of some ranges of a process's memory.
class MemorySample {
 public:
  /// A range that is already known keeps its earlier contents.
  void add(const Thread& thread, std::uint64_t address, std::size_t size);
  void refresh(const Thread& thread);
  bool has_changed(const Thread& thread) const;

 private:
  std::map<std::uint64_t, int> bytes_;  // -1 if the address is not readable
};

/// The loop that a thread was taken out of. It waits in sched_yield instead.
class SpinLoop {
 public:
  SpinLoop(const arch::Registers& registers, MemorySample memory, bool may_hold_lock)
      : registers_(registers), memory_(std::move(memory)), may_hold_lock_(may_hold_lock) {}

  /// Such a thread must also run again if nothing changes, because others may wait for it.
  bool may_hold_lock() const { return may_hold_lock_; }
  bool may_end(const Thread& thread) const { return memory_.has_changed(thread); }
  /// Replies to that syscall, and puts the thread back into its loop.
  void resume(const Thread& thread, int listener) const;

 private:
  arch::Registers registers_;
  MemorySample memory_;
  bool may_hold_lock_;
};

/// Watches a thread while Lockstep waits for its next syscall.
class SpinWatch {
 public:
  explicit SpinWatch(Thread& thread) : thread_(thread) {}

  /// The real time between two calls of `check`.
  int interval_ms() const { return thread_.process->spin_instructions > 0 ? 1 : 10; }
  /// If the thread spins, this sets Thread::spin_loop and makes it call sched_yield.
  void check();

 private:
  Thread& thread_;
  std::optional<Duration> first_time_;  // the CPU time of its process at the first check
  Duration next_search_{};              // after that
};

}  // namespace lockstep::programs
