#pragma once
// The random search behind the plan. It keeps the schedules that reach new points, log patterns,
// states of the lock or orders of messages, and varies them, as Mallory does (Meng et al., CCS
// 2023).

#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <vector>

#include "harness/assess/plan/plan.hpp"
#include "harness/assess/plan/schedule.hpp"

namespace lockstep::assess {

class Adversary {
 public:
  /// The size of a round must not depend on the number of threads, because the result would.
  static constexpr std::size_t usual_round = 8;

  /// The runs of one source that belong to a test.
  struct Share {
    std::size_t round_size = usual_round;
    std::size_t rounds = 0;
    std::size_t quick_rounds = 0;
  };

  explicit Adversary(std::uint64_t seed) : random_(seed, "adversary") {}

  /// The shares are made in the order of these calls.
  void add(std::shared_ptr<ScheduleSource> source, Share share);
  /// What this run has reached is not new.
  void observe(const Outcome& outcome) { add_new_behavior(outcome); }

  bool is_empty() const { return tactics_.empty(); }
  bool has_share_left(bool is_quick) const;
  /// All of its trials are probes, and those of a share are optional. After the shares, the sources
  /// take turns without an end.
  std::vector<Trial> next_round();
  /// Must be called for each trial of the round, in order.
  void learn(const Trial& trial, const Outcome& outcome);
  SearchNovelty novelty_of_storms() const { return novelty_; }

 private:
  struct Kept {
    Schedule schedule;
    std::size_t variations_left = 0;  // After them, new schedules find more.
  };
  struct Tactic {
    std::shared_ptr<ScheduleSource> source;
    Share share;
    std::size_t rounds_made = 0;
    std::vector<Kept> kept{};
  };

  std::size_t add_new_behavior(const Outcome& outcome);
  Schedule vary(Schedule schedule, const ScheduleSource& source);

  Random random_;
  std::vector<Tactic> tactics_;
  std::size_t current_ = 0;  // the tactic of the last round
  std::deque<Schedule> running_;
  std::set<std::uint64_t> seen_;
  SearchNovelty novelty_;
};

}  // namespace lockstep::assess
