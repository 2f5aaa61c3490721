#pragma once
// The trials for faults between the servers of a cluster, or between replicas that talk to each
// other.

#include <vector>

#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// The seed and the faults of a run. A run repeats exactly until the first episode that differs.
struct Schedule {
  struct Episode {
    const ClusterRecipe* recipe = nullptr;
    EpisodeStart start = EpisodeStart::after_recovery;
    std::uint64_t seed = 0;  // for its targets, times and amounts
  };

  std::uint64_t seed = 0;
  std::vector<Episode> episodes{};
};

class ClusterTrials {
 public:
  ClusterTrials(const Outcome& observed, const Profile& profile, const FaultSelection& selection);

  /// The lists of trials that a pass needs: the faults of the leader, and then all others. There
  /// are none if the programs form no cluster.
  std::vector<std::vector<Trial>> of_one_pass() const;
  /// The selected recipes that fit the cluster.
  const std::vector<const ClusterRecipe*>& recipes() const { return recipes_; }
  /// An episode that can follow any other. There must be a recipe.
  Schedule::Episode draw_episode(Random& random) const;
  Schedule draw_schedule(Random& random) const;
  Trial trial_of(const Schedule& schedule) const;

 private:
  Trial trial_of(const std::vector<const ClusterRecipe*>& recipes, std::uint64_t seed) const;
  void finish(Trial& trial, const Episodes& episodes) const;
  void name_peers(Fault& fault) const;

  Scenario base_;
  ClusterFacts facts_;
  std::vector<const ClusterRecipe*> recipes_;
  Duration slow_start_{};  // by which the first hold comes later than episodes assume
  bool has_peers_ = false;
  bool names_overlaps_ = false;
};

}  // namespace lockstep::assess
