#include "harness/assess/plan/cluster_trials.hpp"

#include <algorithm>

namespace lockstep::assess {
namespace {

constexpr std::size_t episodes_per_run = 3;
constexpr int overlapping_runs_per_pass = 2;

using Recipes = std::vector<const ClusterRecipe*>;

}  // namespace

ClusterTrials::ClusterTrials(const Outcome& observed, const Profile& profile,
                             const FaultSelection& selection)
    : base_(observed.scenario),
      facts_(cluster_facts_of(base_)),
      has_leader_(!observed.record.leaders.empty() || !facts_.has_separate_clients()),
      names_overlaps_(has_leader_ && selection.has(conditions::overlapping_faults)) {
  const Record& record = observed.record;
  facts_.was_observed = true;
  facts_.has_holds = !record.beliefs.empty();
  facts_.uses_datagrams = record.cluster.uses_datagrams;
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
  if (facts_.groups.empty()) return;
  for (const ClusterRecipe* recipe : cluster_recipes_for(facts_)) {
    // The points of the clients have the faults of clients, if there are separate ones.
    const bool is_at_points = recipe->aim == ClusterRecipe::Aim::client && facts_.has_holds;
    // It needs a leader before the first hold.
    const bool lacks_leader = recipe->must_be_first && has_peers_;
    // ProtocolTrials does that to each kind of message.
    const bool is_at_messages =
        profile.reports_holds && (recipe->kind == "duplicate" || recipe->kind == "reorder");
    if (selection.has(*recipe) && !is_at_points && !lacks_leader && !is_at_messages)
      recipes_.push_back(recipe);
  }
}

std::vector<std::vector<Trial>> ClusterTrials::of_one_pass() const {
  if (facts_.groups.empty()) return {};
  Recipes of_leader;
  Recipes others;
  for (const ClusterRecipe* recipe : recipes_)
    (recipe->aim == ClusterRecipe::Aim::leader ? of_leader : others).push_back(recipe);
  std::vector<std::vector<Trial>> lists(2);
  std::uint64_t seed = base_.seed;
  // A failure that depends on timing needs several seeds.
  for (std::size_t repetitions = 1; repetitions <= episodes_per_run; ++repetitions) {
    for (const ClusterRecipe* recipe : of_leader) {
      lists[0].push_back(
          trial_of(Recipes(recipe->must_be_first ? 1 : repetitions, recipe), ++seed));
    }
  }
  // Only the first episode of a run begins exactly at a grant, so the order changes once.
  for (int pass = 0; pass < 2 && !others.empty(); ++pass) {
    for (std::size_t i = 0; i < others.size(); i += episodes_per_run) {
      const auto part = std::span(others).subspan(i, std::min(episodes_per_run, others.size() - i));
      lists[1].push_back(trial_of(Recipes(part.begin(), part.end()), ++seed));
    }
    std::ranges::rotate(others, others.begin() + 1);
  }
  Random random(base_.seed, "overlapping faults");
  for (int i = 0; i < overlapping_runs_per_pass && !recipes_.empty(); ++i)
    lists[1].push_back(trial_of(draw_schedule(random)));
  return lists;
}

Condition ClusterTrials::condition_of_recipe(const ClusterRecipe* recipe) const {
  const bool is_renamed = !has_leader_ && !recipe->summary_without_leader.empty();
  return {.id = FaultId::failover,
          .summary = is_renamed ? recipe->summary_without_leader : recipe->summary,
          .recipe = recipe};
}

Schedule::Episode ClusterTrials::draw_episode(Random& random) const {
  Recipes choices;
  for (const ClusterRecipe* recipe : recipes_) {
    // Most published failures of clusters need a change of the leader.
    const bool is_favored = recipe->aim == ClusterRecipe::Aim::leader && !recipe->must_be_first;
    if (!recipe->must_be_first) choices.insert(choices.end(), is_favored ? 3 : 1, recipe);
  }
  constexpr EpisodeStart starts[] = {EpisodeStart::after_recovery, EpisodeStart::during_last,
                                     EpisodeStart::during_last, EpisodeStart::at_election};
  return {random.pick(choices), starts[random.below(std::size(starts))], random.next()};
}

Schedule ClusterTrials::draw_schedule(Random& random) const {
  constexpr std::uint64_t seeds = 1'000'000;
  Schedule schedule{base_.seed + random.below(seeds)};
  for (std::size_t i = 0; i < episodes_per_run; ++i)
    schedule.episodes.push_back(draw_episode(random));
  schedule.episodes[1].start = EpisodeStart::during_last;
  return schedule;
}

Trial ClusterTrials::trial_of(const Schedule& schedule) const {
  Trial trial{.scenario = base_};
  trial.scenario.seed = schedule.seed;
  if (names_overlaps_) trial.conditions.push_back(conditions::overlapping_faults);
  Episodes episodes(trial.scenario, facts_);
  for (const Schedule::Episode& episode : schedule.episodes) {
    Random random(episode.seed, "episode");
    episodes.add(*episode.recipe, random, episode.start);
    trial.conditions.push_back(condition_of_recipe(episode.recipe));
  }
  finish(trial, episodes);
  return trial;
}

Trial ClusterTrials::trial_of(const Recipes& recipes, std::uint64_t seed) const {
  Trial trial{.scenario = base_};
  trial.scenario.seed = seed;
  Random random(seed, "cluster test");
  Episodes episodes(trial.scenario, facts_);
  for (const ClusterRecipe* recipe : recipes) {
    const std::size_t first = trial.scenario.faults.size();
    episodes.add(*recipe, random);
    trial.conditions.push_back(condition_of_recipe(recipe));
    // The last fault of a disk error is the reboot, which also comes if no server leads.
    const bool is_first_decisive = recipe->kind == name_of(FaultId::disk_error);
    trial.episode_faults.push_back(is_first_decisive ? first : trial.scenario.faults.size() - 1);
  }
  finish(trial, episodes);
  return trial;
}

void ClusterTrials::finish(Trial& trial, const Episodes& episodes) const {
  Scenario& scenario = trial.scenario;
  scenario.duration = std::chrono::ceil<std::chrono::seconds>(episodes.end() + slow_start_);
  // A datagram must be able to overtake a heartbeat.
  if (facts_.uses_datagrams) scenario.network.reorder_by = facts_.groups.front().failover / 4;
  if (!has_peers_) return;
  for (Fault& fault : scenario.faults) name_peers(fault);
}

/// Replicas that were not declared a cluster have no roles, and no step at which they are ready.
void ClusterTrials::name_peers(Fault& fault) const {
  if (fault.when.step == ready_step) fault.when = {.at = WorldTime{} + fault.when.after};
  if (std::erase(fault.targets, facts_.groups.front().name + ":all") == 0) return;
  for (const std::string& peer : facts_.groups.front().nodes) {
    if (std::ranges::count(fault.targets, peer) == 0) fault.targets.push_back(peer);
  }
}

}  // namespace lockstep::assess
