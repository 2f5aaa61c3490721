#pragma once
// The trials for faults between the servers of a cluster, or between replicas that talk to each
// other.

#include <vector>

#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/assess/plan/schedule.hpp"

namespace lockstep::assess {

class ClusterTrials final : public ScheduleSource {
 public:
  ClusterTrials(const Outcome& observed, const Profile& profile, const FaultSelection& selection);

  /// The lists of trials that a pass needs: the faults of the leader, and then all others. There
  /// are none if the programs form no cluster.
  std::vector<std::vector<Trial>> of_one_pass() const;
  /// The selected recipes that fit the cluster.
  const std::vector<const ClusterRecipe*>& recipes() const { return recipes_; }
  // The next two need a recipe.
  Schedule::Episode draw_episode(Random& random) const override;
  Schedule draw_schedule(Random& random) const override;
  Trial trial_of(const Schedule& schedule) const override;

 private:
  Trial trial_of(const std::vector<const ClusterRecipe*>& recipes, std::uint64_t seed) const;
  Condition condition_of_recipe(const ClusterRecipe* recipe) const;
  void finish(Trial& trial, const Episodes& episodes) const;
  void name_peers(Fault& fault) const;

  Scenario base_;
  ClusterFacts facts_;
  std::vector<const ClusterRecipe*> recipes_;
  Duration slow_start_{};  // by which the first hold comes later than episodes assume
  bool has_peers_ = false;
  bool has_leader_ = false;  // Among peers, the holder counts as one.
  bool names_overlaps_ = false;
};

}  // namespace lockstep::assess
