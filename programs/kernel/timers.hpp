#pragma once
// Timers in simulated time. Some send a signal (setitimer, alarm, timer_create), and a timerfd
// becomes readable.

#include <sys/time.h>
#include <time.h>

#include <cstdint>
#include <memory>
#include <vector>

#include "env/env.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

class Kernel;

struct Timer {
  Process* process = nullptr;  // the owner
  std::uint64_t id = 0;        // the program's ID for it; for a timerfd, the eventfd's ID
  Descriptor event;            // for a timerfd, the eventfd that counts its expirations
  int signal = 0;              // the signal that any other timer sends
  int thread = 0;              // the thread that gets the signal; 0 for the whole process
  std::uint64_t value = 0;     // the signal's sigev_value
  clockid_t clock = CLOCK_MONOTONIC;
  Deadline next = SteadyTime::max();  // the next expiration
  Duration interval{};                // 0 for a one-shot timer
  bool cancels_on_clock_set = false;  // TFD_TIMER_CANCEL_ON_SET
  bool is_canceled = false;           // The next read fails with ECANCELED.
  Task<void> task{nullptr};
};

/// Identifies the eventfd that stands in for a timerfd; 0 if `file` is no eventfd.
std::uint64_t timer_id_of(const Descriptor& file);
/// Forgets the expirations that the program has not read from a timerfd.
void clear_expirations(const Timer& timer);

class Timers {
 public:
  explicit Timers(Kernel& kernel) : kernel_(kernel) {}

  Timer& add(Timer timer);
  /// Returns null if the process has no timer with that ID.
  Timer* find(const Process& process, std::uint64_t id) const;
  /// The timerfd behind a program's descriptor; null if it is something else.
  Timer* find(const Descriptor& file) const;
  void remove(const Timer& timer);
  void on_wall_clock_set();
  /// If a change of the clock has canceled the timerfd `file`, resets it and returns true.
  bool take_cancellation(const Descriptor& file);

  /// Starts or stops the timer. If `absolute`, `set.it_value` is a reading of the timer's clock.
  void arm(Timer& timer, const itimerspec& set, bool absolute);
  /// The time until the next expiration, and the interval.
  itimerspec left(const Timer& timer) const;
  /// The earliest expiration of any timer.
  SteadyTime next_expiration() const;

 private:
  Task<void> run(Timer& timer);
  Task<void> wake_reader(Timer& timer);
  void expire(Timer& timer, std::uint64_t count) const;

  Kernel& kernel_;
  std::vector<std::unique_ptr<Timer>> timers_;
};

}  // namespace lockstep::programs
