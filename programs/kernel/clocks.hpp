#pragma once
// The clocks that real programs see: their node's clocks, plus the cost of their own syscalls.

#include <sys/mman.h>
#include <time.h>

#include <algorithm>

#include "env/env.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/time_page.hpp"

namespace lockstep::programs {

/// Only syscalls and clock readings take simulated time. A running program may be ahead of the
/// simulation by at most `max_lead`.
class Clocks {
 public:
  static constexpr Duration max_lead = 100us;
  static constexpr Duration call_cost = 1us;
  static constexpr Duration reading_cost = 100ns;
  /// The machine's uptime when the node's monotonic clock reads 0. It is not 0, because programs
  /// interpret readings near 0 as "never".
  static constexpr Duration uptime = 1h;

  Clocks(Env& env, Descriptor page_file);
  ~Clocks() { ::munmap(page_, time_page_size); }
  Clocks(const Clocks&) = delete;
  Clocks& operator=(const Clocks&) = delete;

  const Descriptor& page_file() const { return file_; }

  /// Forgets the readings of the programs so far (startup.hpp).
  void rewind();
  bool may_continue() const { return page_->now < page_->horizon; }
  const TimePage& state() const { return *page_; }
  void set(const TimePage& state) { *page_ = state; }
  Mailbox& mailbox() {
    char* const page = reinterpret_cast<char*>(page_);
    return *reinterpret_cast<Mailbox*>(page + (mailbox_address - time_page_address));
  }
  void seed_hardware(std::uint64_t seed) { page_->random_seed = seed; }
  void resume_streak(const ReadingStreak& streak) { page_->streak = streak; }

  /// Updates the time page before a program runs and reads its clocks from there.
  void begin_turn();
  /// Makes the clock reading after that many a syscall.
  void end_turn_after(std::int64_t readings) {
    page_->horizon = page_->now + readings * page_->cost;
  }
  /// Charges the cost of one syscall. Returns false if the program has used up its lead.
  bool charge_call();
  /// The time that the program has reached, which may be ahead of the simulation.
  SteadyTime reached() const { return SteadyTime(Duration(page_->now)); }

  Duration read(clockid_t clock) const;
  /// The instant at which `clock` shows `reading`.
  Deadline deadline_at(clockid_t clock, Duration reading) const;
  Deadline deadline_after(Duration length) const { return env_.steady_now() + length; }
  bool passed(const Deadline& deadline) const;
  /// When the deadline passes, unless the wall clock is set before then.
  SteadyTime on_steady_clock(const Deadline& deadline) const;

  static bool is_wall(clockid_t clock);

 private:
  Env& env_;
  Descriptor file_;
  TimePage* page_;
};

const Deadline never = SteadyTime::max();

/// Clamps to a century, because `sleep infinity` asks for more than a Duration can hold.
constexpr Duration to_duration(const timespec& time) {
  constexpr std::int64_t century = 100LL * 366 * 24 * 3600;
  const std::int64_t seconds = std::clamp<std::int64_t>(time.tv_sec, 0, century);
  return std::chrono::seconds(seconds) + Duration(time.tv_nsec);
}
constexpr Duration to_duration(const timeval& time) {
  return to_duration(timespec{time.tv_sec, time.tv_usec * 1000});
}
constexpr timespec to_timespec(Duration length) {
  return {length / 1s, (length % 1s).count()};
}
constexpr timeval to_timeval(Duration length) {
  return {length / 1s, length % 1s / 1us};
}

}  // namespace lockstep::programs
