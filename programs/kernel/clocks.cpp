#include "programs/kernel/clocks.hpp"

namespace lockstep::programs {

Clocks::Clocks(Env& env, Descriptor page_file)
    : env_(env),
      file_(std::move(page_file)),
      page_(static_cast<TimePage*>(
          ::mmap(nullptr, time_page_size, PROT_READ | PROT_WRITE, MAP_SHARED, file_.number(), 0))) {
  page_->now = nanos(env.steady_now());
  page_->cost = reading_cost.count();
  page_->steady_offset = uptime.count();
}

void Clocks::begin_turn() {
  const std::int64_t now = nanos(env_.steady_now());
  page_->now = std::max(page_->now, now);  // Another thread may have read a later time.
  page_->horizon = now + max_lead.count();
  page_->wall_offset = nanos(env_.wall_now()) - now;
}

void Clocks::rewind() {
  page_->now = nanos(env_.steady_now());
  page_->cpu_time = page_->calibration_time = page_->cycles = 0;
  page_->streak = {};
  page_->random_reads = 0;
}

bool Clocks::charge_call() {
  page_->cpu_time += call_cost.count();
  page_->now += call_cost.count();
  return may_continue();
}

bool Clocks::is_wall(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI ||
         clock == CLOCK_REALTIME_ALARM;
}

Duration Clocks::read(clockid_t clock) const {
  if (is_wall(clock)) return Duration(page_->now + page_->wall_offset);
  const bool is_cpu_clock =
      clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  return Duration(is_cpu_clock ? page_->cpu_time : page_->now + page_->steady_offset);
}

Deadline Clocks::deadline_at(clockid_t clock, Duration reading) const {
  if (is_wall(clock)) return WallTime(reading);
  return SteadyTime(reading - uptime);
}

SteadyTime Clocks::on_steady_clock(const Deadline& deadline) const {
  const auto* const wall = std::get_if<WallTime>(&deadline);
  return wall ? env_.steady_now() + (*wall - env_.wall_now()) : std::get<SteadyTime>(deadline);
}

bool Clocks::passed(const Deadline& deadline) const {
  if (const auto* wall = std::get_if<WallTime>(&deadline)) return env_.wall_now() >= *wall;
  return env_.steady_now() >= std::get<SteadyTime>(deadline);
}

}  // namespace lockstep::programs
