#include "harness/assess/cluster_trials.hpp"

#include <algorithm>

#include "harness/injection/cluster_faults.hpp"

namespace lockstep::assess {
namespace {

constexpr std::size_t episodes_per_run = 3;

using Recipes = std::vector<const ClusterRecipe*>;

class EpisodeTrials {
 public:
  EpisodeTrials(const Outcome& observed, const Profile& profile)
      : base_(observed.scenario), facts_(cluster_facts_of(base_)), seed_(base_.seed) {
    const Record& record = observed.record;
    facts_.was_observed = true;
    facts_.has_holds = !record.beliefs.empty();
    facts_.lease = profile.type.lease;
    for (const LedSpan& span : record.leaders) {
      if (span.to == never) facts_.leaders.push_back(span.server);
    }
    if (facts_.has_holds) {
      slow_start_ =
          std::max<Duration>(record.beliefs.front().from - record.cluster.ready_at - 2s, 0s);
    }
    if (facts_.groups.empty() && !profile.peers.empty()) {
      facts_.groups = {{.name = "peers", .nodes = profile.peers}};
      has_peers_ = true;
    }
  }

  std::vector<std::vector<Trial>> all(const FaultSelection& selection) {
    if (facts_.groups.empty()) return {};
    Recipes of_leader;
    Recipes others;
    for (const ClusterRecipe* recipe : cluster_recipes_for(facts_)) {
      if (!selection.has(*recipe)) continue;
      // The points of the clients have the faults of clients, if there are separate ones.
      if (recipe->aim == ClusterRecipe::Aim::client && facts_.has_holds) continue;
      (recipe->aim == ClusterRecipe::Aim::leader ? of_leader : others).push_back(recipe);
    }
    std::vector<std::vector<Trial>> lists(2);
    // A failure that depends on timing needs several seeds.
    for (std::size_t repetitions = 1; repetitions <= episodes_per_run; ++repetitions) {
      for (const ClusterRecipe* recipe : of_leader) {
        lists[0].push_back(trial_of({recipe->must_be_first ? 1 : repetitions, recipe}));
      }
    }
    // Only the first episode of a run begins exactly at a grant, so the order changes once.
    for (int pass = 0; pass < 2 && !others.empty(); ++pass) {
      for (std::size_t i = 0; i < others.size(); i += episodes_per_run) {
        const auto part =
            std::span(others).subspan(i, std::min(episodes_per_run, others.size() - i));
        lists[1].push_back(trial_of({part.begin(), part.end()}));
      }
      std::ranges::rotate(others, others.begin() + 1);
    }
    return lists;
  }

 private:
  Trial trial_of(const Recipes& recipes) {
    Trial trial{.scenario = base_};
    trial.scenario.seed = ++seed_;
    Random random(seed_, "cluster test");
    Episodes episodes(trial.scenario, facts_);
    for (const ClusterRecipe* recipe : recipes) {
      episodes.add(*recipe, random);
      trial.conditions.push_back(
          {"failover", recipe->summary, Stress::failover, Variation::none, recipe});
      trial.episode_faults.push_back(trial.scenario.faults.size() - 1);
    }
    trial.scenario.duration = std::chrono::ceil<std::chrono::seconds>(episodes.end() + slow_start_);
    if (has_peers_) {
      for (Fault& fault : trial.scenario.faults) name_peers(fault);
    }
    return trial;
  }

  /// Replicas that were not declared a cluster have no roles, and no step at which they are ready.
  void name_peers(Fault& fault) const {
    if (fault.when.step == ready_step) fault.when = {.at = WorldTime{} + fault.when.after};
    if (std::erase(fault.targets, facts_.groups.front().name + ":all") == 0) return;
    for (const std::string& peer : facts_.groups.front().nodes) {
      if (std::ranges::count(fault.targets, peer) == 0) fault.targets.push_back(peer);
    }
  }

  const Scenario& base_;
  ClusterFacts facts_;
  std::uint64_t seed_;
  Duration slow_start_{};  // by which the first hold comes later than episodes assume
  bool has_peers_ = false;
};

}  // namespace

std::vector<std::vector<Trial>> cluster_trials(const Outcome& observed, const Profile& profile,
                                               const FaultSelection& selection) {
  return EpisodeTrials(observed, profile).all(selection);
}

}  // namespace lockstep::assess
