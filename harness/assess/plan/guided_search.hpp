#pragma once
// The search of a cluster after the first pass. It keeps the schedules that reach new points or new
// log patterns, and varies them, as Mallory does (Meng et al., CCS 2023).

#include <cstdint>
#include <deque>
#include <set>
#include <vector>

#include "harness/assess/plan/cluster_trials.hpp"

namespace lockstep::assess {

class GuidedSearch {
 public:
  /// `trials` must have a recipe. What `observed` reached is not new.
  GuidedSearch(ClusterTrials trials, const Outcome& observed);

  /// All of its trials are probes.
  std::vector<Trial> next_round();
  /// Must be called for each trial of the round, in order.
  void learn(const Outcome& outcome);

 private:
  struct Kept {
    Schedule schedule;
    std::size_t novelty = 0;
    std::size_t uses = 0;
  };

  std::size_t add_new_behavior(const Outcome& outcome);
  Schedule vary(Schedule schedule);

  ClusterTrials trials_;
  Random random_;
  std::deque<Schedule> running_;
  std::vector<Kept> kept_;
  std::set<std::uint64_t> seen_;
};

}  // namespace lockstep::assess
