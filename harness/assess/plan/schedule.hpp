#pragma once
// What the adversary varies, and the interface that turns it into a run.

#include <cstdint>
#include <vector>

#include "harness/assess/trial.hpp"
#include "harness/injection/cluster_faults.hpp"

namespace lockstep::assess {

/// The seed and the faults of a run. A run repeats exactly until the first episode that differs.
struct Schedule {
  struct Episode {
    const ClusterRecipe* recipe = nullptr;  // only for the faults of a cluster
    EpisodeStart start = EpisodeStart::after_recovery;
    std::uint64_t seed = 0;  // for its targets, times and amounts
  };

  std::uint64_t seed = 0;
  std::vector<Episode> episodes{};
};

class ScheduleSource {
 public:
  virtual ~ScheduleSource() = default;

  /// An episode that can follow any other.
  virtual Schedule::Episode draw_episode(Random& random) const = 0;
  /// It has at least two episodes.
  virtual Schedule draw_schedule(Random& random) const = 0;
  virtual Trial trial_of(const Schedule& schedule) const = 0;
  /// Later episodes may aim at what this run has reached.
  virtual void learn(const Outcome&) {}
};

}  // namespace lockstep::assess
