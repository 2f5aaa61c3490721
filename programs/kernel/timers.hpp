#pragma once
// Timers that the kernel would run by real time: those that send a signal (setitimer, alarm,
// timer_create) and those that make a descriptor readable (timerfd).

#include <sys/time.h>
#include <time.h>

#include <cstdint>
#include <memory>
#include <vector>

#include "core/env.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

struct Timer {
  Process* process = nullptr;  // whose it is
  std::uint64_t id = 0;        // what the program knows it by; of a timerfd the eventfd's
  Descriptor event;            // of a timerfd: counts how often it has expired
  int signal = 0;              // else what it sends, ...
  int thread = 0;              // ... and to which thread alone
  std::uint64_t value = 0;     // which comes with the signal
  clockid_t clock = CLOCK_MONOTONIC;
  Deadline next = SteadyTime::max();  // when it expires
  Duration interval{};                // and from then on; 0: once
  bool cancels_on_clock_set = false;  // TFD_TIMER_CANCEL_ON_SET
  bool is_canceled = false;           // The next read fails with ECANCELED.
  Task<void> life{nullptr};
};

/// Identifies the eventfd that stands in for a timerfd; 0 if `file` is no eventfd.
std::uint64_t timer_id_of(const Descriptor& file);
/// Forgets the expirations that the program has not read from a timerfd.
void clear_expirations(const Timer& timer);

class Timers {
 public:
  explicit Timers(Kernel& kernel) : kernel_(kernel) {}

  Timer& add(Timer timer);
  /// Null when the process has none of that id.
  Timer* find(const Process& process, std::uint64_t id) const;
  /// The timerfd behind a program's descriptor; null if it is something else.
  Timer* find(const Descriptor& file) const;
  void remove(const Timer& timer);
  void on_wall_clock_set();
  /// If a change of the clock has canceled the timerfd `file`, resets it and returns true.
  bool take_cancellation(const Descriptor& file);

  /// From now on it expires as `set` says; `absolute`: at an instant of its clock.
  void arm(Timer& timer, const itimerspec& set, bool absolute);
  /// How long it has to go, and its interval.
  itimerspec left(const Timer& timer) const;

 private:
  Task<void> run(Timer& timer);
  Task<void> wake_reader(Timer& timer);
  void expire(Timer& timer, std::uint64_t count) const;

  Kernel& kernel_;
  std::vector<std::unique_ptr<Timer>> timers_;
};

}  // namespace lockstep::programs
