#pragma once
// The search behind the plan. It keeps the schedules that reach new points, log patterns or orders
// of messages, and varies them, as Mallory does (Meng et al., CCS 2023).

#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <vector>

#include "harness/assess/plan/plan.hpp"
#include "harness/assess/plan/schedule.hpp"

namespace lockstep::assess {

class GuidedSearch {
 public:
  /// The size of a round must not depend on the number of threads, because the result would.
  static constexpr std::size_t usual_round = 8;

  /// What `observed` reached is not new.
  GuidedSearch(std::unique_ptr<ScheduleSource> source, const Outcome& observed);

  /// All of its trials are probes.
  std::vector<Trial> next_round(std::size_t size = usual_round);
  /// Must be called for each trial of the round, in order.
  void learn(const Outcome& outcome);
  SearchNovelty novelty() const { return novelty_; }

 private:
  struct Kept {
    Schedule schedule;
    std::size_t novelty = 0;
    std::size_t uses = 0;
  };

  std::size_t add_new_behavior(const Outcome& outcome);
  Schedule vary(Schedule schedule);

  std::unique_ptr<ScheduleSource> source_;
  Random random_;
  std::deque<Schedule> running_;
  std::vector<Kept> kept_;
  std::set<std::uint64_t> seen_;
  SearchNovelty novelty_;
};

}  // namespace lockstep::assess
