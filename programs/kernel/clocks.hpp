#pragma once
// The clocks as real programs see them: those of their node, moved on by what a program does.

#include <sys/mman.h>
#include <time.h>

#include <algorithm>

#include "core/env.hpp"
#include "programs/descriptor.hpp"
#include "programs/kernel/time_page.hpp"

namespace lockstep::programs {

/// A program takes no time but for its syscalls and readings of clocks. While it runs it may be
/// ahead of the universe, by no more than `lead`.
class Clocks {
 public:
  static constexpr Duration lead = 100us;
  static constexpr Duration call_cost = 1us;
  static constexpr Duration reading_cost = 100ns;
  /// How long the machine had been up when the node's monotonic clock stood at 0: programs take
  /// readings near 0 for "never".
  static constexpr Duration uptime = 1h;

  Clocks(Env& env, Descriptor page_file);
  ~Clocks() { ::munmap(page_, time_page_size); }
  Clocks(const Clocks&) = delete;
  Clocks& operator=(const Clocks&) = delete;

  const Descriptor& page_file() const { return file_; }

  /// The program goes on as if the World had come to its instant.
  void run_ahead() { ahead_ = reached(); }
  bool may_go_on() const { return page_->now < page_->horizon; }
  const TimePage& state() const { return *page_; }
  void set(const TimePage& state) { *page_ = state; }

  /// A program is about to run: from here on it reads its clocks itself.
  void begin_turn();
  /// It made a syscall. False: it is as far ahead as it may be.
  bool charge_call();
  /// The instant that the program has come to.
  SteadyTime reached() const { return SteadyTime(Duration(page_->now)); }

  Duration read(clockid_t clock) const;
  /// The instant at which `clock` shows `reading`.
  Deadline when(clockid_t clock, Duration reading) const;
  /// In `length` from now.
  Deadline after(Duration length) const { return env_.steady_now() + length; }
  bool passed(const Deadline& deadline) const;
  /// When the deadline passes, unless the wall clock is set before then.
  SteadyTime on_steady_clock(const Deadline& deadline) const;

  static bool is_wall(clockid_t clock);

 private:
  Env& env_;
  Descriptor file_;
  TimePage* page_;
  SteadyTime ahead_{};
};

const Deadline never = SteadyTime::max();

/// No longer than a century: `sleep infinity` asks for more than a Duration holds.
constexpr Duration length_of(const timespec& time) {
  constexpr std::int64_t century = 100LL * 366 * 24 * 3600;
  const std::int64_t seconds = std::clamp<std::int64_t>(time.tv_sec, 0, century);
  return std::chrono::seconds(seconds) + Duration(time.tv_nsec);
}
constexpr Duration length_of(const timeval& time) {
  return length_of(timespec{time.tv_sec, time.tv_usec * 1000});
}
constexpr timespec to_timespec(Duration length) {
  return {length / 1s, (length % 1s).count()};
}
constexpr timeval to_timeval(Duration length) {
  return {length / 1s, length % 1s / 1us};
}

}  // namespace lockstep::programs
