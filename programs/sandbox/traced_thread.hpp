#pragma once
// A thread of a real program that is stopped under ptrace for a moment.

#include <linux/seccomp.h>

#include <cstdint>
#include <memory>
#include <string_view>

#include "programs/arch/arch.hpp"

namespace lockstep::programs {

class TracedThread {
 public:
  /// The thread must be stopped already. Its signals wait until the destructor lets it run again.
  explicit TracedThread(int tid);
  ~TracedThread();
  TracedThread(const TracedThread&) = delete;
  TracedThread& operator=(const TracedThread&) = delete;

  /// Stops a running thread. Both functions return null if the thread has ended or got a signal.
  static std::unique_ptr<TracedThread> stop(int tid);
  /// Replies to the thread's intercepted syscall, and stops the thread when the call returns.
  static std::unique_ptr<TracedThread> stop_after(int tid, int listener,
                                                  const seccomp_notif_resp& reply);

  int tid() const { return tid_; }
  const arch::Registers& registers() const { return registers_; }
  void set_registers(const arch::Registers& registers);
  /// It applies when the thread runs again. Call this last.
  void set_signal_mask(std::uint64_t mask) { signal_mask_ = mask; }

  std::uint64_t peek(std::uint64_t at) const;
  void poke(std::uint64_t at, std::uint64_t value) const;
  /// This also writes to code.
  void write(std::uint64_t at, std::string_view bytes) const;

  /// Returns the result of the syscall, which must not be an intercepted one.
  std::uint64_t inject_syscall(long number, const arch::SyscallArguments& arguments);
  /// Executes one instruction. Returns false if it raised a signal instead.
  bool step();

 private:
  void defer_signals();

  int tid_;
  arch::Registers registers_;
  std::optional<std::uint64_t> signal_mask_;  // the program's own, while signals are deferred
  long signal_ = 0;                           // It is delivered when the thread runs again.
};

}  // namespace lockstep::programs
