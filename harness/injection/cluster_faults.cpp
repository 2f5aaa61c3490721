#include "harness/injection/cluster_faults.hpp"

#include <algorithm>
#include <utility>

#include "core/fault_kinds.hpp"
#include "harness/injection/aim.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

using aim::fault_of;
using Faults = std::vector<Fault>;

/// By then, clients have usually started and one holds a lock.
constexpr Duration first_episode = 2s;

Duration whole_milliseconds(Duration length) {
  return std::chrono::floor<std::chrono::milliseconds>(length);
}

std::string all_of(const EpisodeTarget& target) {
  return target.group.name + ":all";
}

Fault partition_of(std::vector<std::string> targets, std::string shape, Duration lasts) {
  Fault cut = fault_of("partition", std::move(targets), lasts);
  cut.detail = std::move(shape);
  return cut;
}

Faults with_amount(Fault fault, std::int64_t amount) {
  fault.amount = amount;
  return {fault};
}

Faults pause_leader(const EpisodeTarget& target, Random&) {
  return {fault_of("pause", {target.leader}, target.outage)};
}

/// The leader grants a lock that its followers do not learn of, and then it dies.
Faults fail_over_with_lag(const EpisodeTarget& target, Random&) {
  Faults faults{
      partition_of({target.leader, all_of(target)}, "pair", first_episode + target.outage),
      fault_of("power-loss", {target.leader}, target.outage)};
  faults.front().when.step = ready_step;
  return faults;
}

Faults crash_leader(const EpisodeTarget& target, Random&) {
  return {fault_of("crash", {target.leader}, target.outage)};
}

Faults isolate_leader(const EpisodeTarget& target, Random& random) {
  if (random.below(2) == 0) return {partition_of({target.leader}, "", target.outage)};
  return {partition_of({target.leader, all_of(target)}, "pair", target.outage)};
}

Faults cut_one_way(const EpisodeTarget& target, Random& random) {
  return {
      partition_of({target.leader}, random.below(2) == 0 ? "inbound" : "outbound", target.outage)};
}

Faults cut_into_halves(const EpisodeTarget& target, Random&) {
  return {partition_of({all_of(target)}, "halves", target.outage)};
}

Faults cut_with_bridge(const EpisodeTarget& target, Random&) {
  return {partition_of({all_of(target)}, "bridge-among", target.outage)};
}

Faults cut_into_ring(const EpisodeTarget& target, Random&) {
  return {partition_of({all_of(target)}, "ring-among", target.outage)};
}

Faults cut_power_of_one(const EpisodeTarget& target, Random& random) {
  const Duration off = whole_milliseconds(random.scale_between(100ms, target.outage));
  return {fault_of("power-loss", {random.below(2) == 0 ? target.leader : target.other}, off)};
}

/// The delay lets every server receive the grant, so that only a missing sync can lose it.
Faults cut_power_of_all(const EpisodeTarget& target, Random&) {
  Fault outage = fault_of("power-loss", {all_of(target)}, 100ms);
  outage.when.after = 100ms;
  return {outage};
}

Faults disturb_follower(const EpisodeTarget& target, Random&) {
  return {fault_of("pause", {target.other}, target.outage)};
}

Faults slow_down_disk(const EpisodeTarget& target, Random& random) {
  const Duration extra = whole_milliseconds(random.between(target.outage / 2, target.outage));
  return with_amount(fault_of("slow-disk", {target.leader}, target.outage), extra.count());
}

Faults pause_process(const EpisodeTarget& target, Random&) {
  Fault pause = fault_of("process-pause", {target.leader}, target.outage);
  pause.detail = target.group.process;
  return {pause};
}

Faults delay_links(const EpisodeTarget& target, Random& random) {
  Fault delay = fault_of("message-delay", {target.leader}, target.outage);
  if (target.other != target.leader && random.below(2) == 0) delay.targets.push_back(target.other);
  const Duration longest = std::max<Duration>(target.group.failover, 50ms);
  return with_amount(delay, whole_milliseconds(random.scale_between(20ms, longest)).count());
}

Faults lose_packets(const EpisodeTarget& target, Random& random) {
  return with_amount(fault_of("packet-loss", {target.leader}, target.outage),
                     random.between(10, 50) * 10'000);
}

Faults jump_clock(const EpisodeTarget& target, Random& random) {
  const Duration by = whole_milliseconds(random.between(target.lease / 2, target.lease * 2));
  return with_amount(fault_of("clock-jump", {target.leader}, target.group.failover),
                     random.below(3) == 0 ? -by.count() : by.count());
}

Faults drift_clock(const EpisodeTarget& target, Random& random) {
  return with_amount(fault_of("clock-drift", {target.leader}, target.outage),
                     random.below(2) == 0 ? aim::drift_allowed_ppb : -aim::drift_allowed_ppb);
}

Faults pause_holder(const EpisodeTarget& target, Random&) {
  return {fault_of("pause", {target.client}, whole_milliseconds(target.lease * 6 / 5))};
}

Faults crash_holder(const EpisodeTarget& target, Random&) {
  return {fault_of("crash", {target.client}, 1s)};
}

Faults tear_writes(const EpisodeTarget& target, Random& random) {
  Fault outage = fault_of("power-loss", {all_of(target)}, 100ms);
  outage.detail = "torn";
  // A write is unsynced for only a moment, unless the disk is slow.
  const Duration slow = whole_milliseconds(target.outage / 4);
  outage.when.after = whole_milliseconds(random.between(slow / 2, slow));
  Faults faults = with_amount(fault_of("slow-disk", {all_of(target)}, slow), slow.count());
  faults.push_back(std::move(outage));
  return faults;
}

/// The leader's disk fails first, and then all others, because healthy copies would hide an ignored
/// error. The reboot is what an operator would do, and it shows what was not stored.
Faults break_disk(const EpisodeTarget& target, const std::string& detail) {
  Faults faults{fault_of("disk-error", {target.leader}, target.outage),
                fault_of("disk-error", {all_of(target)}, target.outage),
                fault_of("power-loss", {all_of(target)}, 100ms)};
  faults[0].detail = faults[1].detail = detail;
  faults[1].when.after = target.outage;
  faults[2].when.after = 2 * target.outage;
  return faults;
}

Faults fail_syncs(const EpisodeTarget& target, Random&) {
  return break_disk(target, "");
}

Faults fill_disk(const EpisodeTarget& target, Random&) {
  return break_disk(target, "full");
}

Faults change_members(const EpisodeTarget& target, Random& random) {
  return {
      fault_of("membership", {random.below(2) == 0 ? target.leader : target.other}, target.outage)};
}

/// A fault of links takes one node, and covers all of its links.
Faults disturb_datagrams(const EpisodeTarget& target, const std::string& kind) {
  Faults faults;
  for (const std::string& node : target.group.nodes)
    faults.push_back(with_amount(fault_of(kind, {node}, target.outage), 250'000).front());
  return faults;
}

Faults duplicate_datagrams(const EpisodeTarget& target, Random&) {
  return disturb_datagrams(target, "duplicate");
}

Faults reorder_datagrams(const EpisodeTarget& target, Random&) {
  return disturb_datagrams(target, "reorder");
}

bool has_membership_commands(const ServerGroup& group) {
  return group.can_change_members;
}

template <std::size_t Count>
bool has_nodes(const ServerGroup& group) {
  return group.nodes.size() >= Count;
}

bool names_process(const ServerGroup& group) {
  return !group.process.empty();
}

using Target = ClusterRecipe::Aim;
const ClusterRecipe all_recipes[] = {
    {"server-pause (leader)", "pause", Target::leader, pause_leader, nullptr, false,
     "server-pause (one server)"},
    {lagging_failover_recipe, "partition", Target::leader, fail_over_with_lag, has_nodes<2>, true,
     "server-restart (after a partition)"},
    {leader_crash_recipe, "crash", Target::leader, crash_leader, nullptr, false,
     "server-restart (crash of one)"},
    {"server-partition (leader)", "partition", Target::leader, isolate_leader, nullptr, false,
     "server-partition (one server)"},
    {"server-restart (power loss of all)", "power-loss", Target::servers, cut_power_of_all},
    {"slow-disk", "slow-disk", Target::servers, slow_down_disk},
    {"server-partition (one-way)", "partition", Target::servers, cut_one_way},
    {"pause", "pause", Target::client, pause_holder},
    {"server-pause (one process)", "process-pause", Target::servers, pause_process, names_process},
    {"server-partition (halves)", "partition", Target::servers, cut_into_halves, has_nodes<2>},
    {"server-partition (bridge)", "partition", Target::servers, cut_with_bridge, has_nodes<3>},
    {"server-partition (ring)", "partition", Target::servers, cut_into_ring, has_nodes<4>},
    {"server-restart (power loss of one)", "power-loss", Target::servers, cut_power_of_one},
    {"server-pause (follower)", "pause", Target::servers, disturb_follower, has_nodes<2>, false,
     "server-pause (another server)"},
    {"message-delay", "message-delay", Target::servers, delay_links},
    {"packet-loss", "packet-loss", Target::servers, lose_packets},
    {"clock-drift", "clock-drift", Target::servers, drift_clock},
    {"server-clock-jump", "clock-jump", Target::servers, jump_clock},
    {"client-crash", "crash", Target::client, crash_holder},
    {"server-restart (torn writes)", "power-loss", Target::servers, tear_writes},
    {"disk-error (failed syncs)", "disk-error", Target::servers, fail_syncs},
    {"disk-error (full)", "disk-error", Target::servers, fill_disk},
    {"membership", "membership", Target::servers, change_members, has_membership_commands},
    {"duplicate", "duplicate", Target::servers, duplicate_datagrams},
    {"reorder", "reorder", Target::servers, reorder_datagrams},
};

/// An auxiliary group gets its turn in every fourth episode that is not about the leader.
const ServerGroup& choose_group(const ClusterFacts& facts, const ClusterRecipe& recipe,
                                Random& random) {
  std::vector<const ServerGroup*> fitting;
  for (const ServerGroup& group : facts.groups) {
    if (recipe.fits == nullptr || recipe.fits(group)) fitting.push_back(&group);
  }
  const bool has_main = std::ranges::count(fitting, false, &ServerGroup::is_auxiliary) > 0;
  if (has_main && (recipe.aim != Target::servers || random.below(4) != 0)) {
    std::erase_if(fitting, [](const ServerGroup* group) { return group->is_auxiliary; });
  }
  return *random.pick(fitting);
}

/// Roles where they can be resolved, and else names.
std::pair<std::string, std::string> leader_and_other(const ClusterFacts& facts,
                                                     const ServerGroup& group, Random& random) {
  std::vector<std::string> leaders = facts.leaders;
  std::erase_if(leaders,
                [&](const auto& node) { return std::ranges::count(group.nodes, node) == 0; });
  // Only a run shows whether a user's own server prints `leads` lines.
  const bool may_report = facts.was_observed ? !leaders.empty() : random.below(2) == 0;
  const bool has_roles = group.has_leader_pattern || (may_report && !group.is_auxiliary);
  if (has_roles && !group.has_several_leaders) {
    return {group.name + ":leader",
            group.name + (group.nodes.size() > 1 ? ":follower" : ":leader")};
  }
  const std::string leader = random.pick(leaders.empty() ? group.nodes : leaders);
  std::vector<std::string> others = group.nodes;
  if (others.size() > 1) std::erase(others, leader);
  return {leader, random.pick(others)};
}

}  // namespace

bool selects_recipe(std::string_view name, const ClusterRecipe& recipe) {
  const FaultType* const named = find_named_fault(name);
  if (named == nullptr) return name == recipe.kind;
  return named->hits_client == (recipe.aim == Target::client) && named->uses(recipe.kind);
}

bool ClusterFacts::has_separate_clients() const {
  const ClusterLog log{.groups = groups};
  return std::ranges::any_of(
      clients, [&](const std::string& node) { return log.group_of(node) == nullptr; });
}

ClusterFacts cluster_facts_of(const Scenario& scenario) {
  ClusterFacts facts{server_groups_of(scenario), node_names(scenario).clients,
                     aim::lease_of(scenario)};
  // A fault must not wait for a grant that may never come.
  facts.has_holds = facts.has_separate_clients();
  return facts;
}

std::vector<const ClusterRecipe*> cluster_recipes_for(const ClusterFacts& facts) {
  std::vector<const ClusterRecipe*> recipes;
  for (const ClusterRecipe& recipe : all_recipes) {
    if ((recipe.kind == FaultKindId::duplicate || recipe.kind == FaultKindId::reorder) &&
        !facts.uses_datagrams)
      continue;
    if (recipe.fits == nullptr || std::ranges::any_of(facts.groups, recipe.fits)) {
      recipes.push_back(&recipe);
    }
  }
  return recipes;
}

std::vector<std::string> cluster_fault_names(const Scenario& scenario) {
  std::vector<std::string> names;
  for (const ClusterRecipe* recipe : cluster_recipes_for(cluster_facts_of(scenario))) {
    const std::string_view name = name_of_kind(recipe->kind, recipe->aim == Target::client);
    if (std::ranges::count(names, name) == 0) names.emplace_back(name);
  }
  return names;
}

void Episodes::add(const ClusterRecipe& recipe, Random& random, EpisodeStart start) {
  const ServerGroup& group = choose_group(facts_, recipe, random);
  if (end_ == 0s) start = EpisodeStart::after_recovery;
  const bool at_grant = end_ == 0s && facts_.has_holds;
  auto [leader, other] = leader_and_other(facts_, group, random);
  // Among peers that elect nobody, the holder of the lock has the leader's part.
  const bool holder_leads = facts_.was_observed && facts_.leaders.empty() &&
                            !group.has_leader_pattern && !facts_.has_separate_clients();
  if (at_grant && holder_leads && !recipe.must_be_first) leader = "self";
  if (start == EpisodeStart::at_election && !leader.ends_with(":leader"))
    start = EpisodeStart::during_last;
  const bool overlaps = start != EpisodeStart::after_recovery;
  // An overlapping fault may also be too short for a failover.
  const Duration outage =
      whole_milliseconds(overlaps ? random.between(group.failover / 4, group.failover * 2)
                                  : random.between(group.failover * 5 / 4, group.failover * 2));
  const EpisodeTarget target{
      group, leader, other, at_grant ? "self" : random.pick(facts_.clients), outage, facts_.lease};
  Duration begin = std::max(end_, first_episode);
  Trigger when{.step = std::string(at_grant ? "granted" : ready_step)};
  if (start == EpisodeStart::at_election) {
    // The first election is part of the cluster's start.
    when = {.step = std::string(elected_step), .occurrence = 1 + ++awaited_elections_};
    when.after = whole_milliseconds(random.scale_between(100us, group.failover / 2));
    begin = std::min(begin, last_begin_ + group.failover);
  } else if (start == EpisodeStart::during_last) {
    const Duration last_end = std::max(last_begin_, end_ - group.failover / 2);
    begin = when.after = whole_milliseconds(random.between(last_begin_, last_end));
  } else if (!at_grant) {
    when.after = begin + whole_milliseconds(random.between(0s, Duration(1s)));
  }
  last_begin_ = std::max(begin, when.after);
  for (Fault& fault : recipe.make(target, random)) {
    Duration from = fault.when.after;
    if (fault.when.step.empty()) {
      const Duration delay = std::exchange(fault.when, when).after;
      fault.when.after += delay;
      from = std::max(begin + std::chrono::floor<std::chrono::seconds>(delay), fault.when.after);
    }
    end_ = std::max(end_, from + fault.lasts + group.failover);
    scenario_.faults.push_back(std::move(fault));
  }
}

std::vector<std::string> draw_episodes(Scenario& scenario, std::span<const std::string> kinds,
                                       Random random) {
  const ClusterFacts facts = cluster_facts_of(scenario);
  std::vector<const ClusterRecipe*> recipes;
  std::vector<std::string> left(kinds.begin(), kinds.end());
  for (const ClusterRecipe* recipe : cluster_recipes_for(facts)) {
    const auto selects = [&](const std::string& name) { return selects_recipe(name, *recipe); };
    if (std::ranges::none_of(kinds, selects)) continue;
    const bool may_fail_over = std::ranges::count(kinds, "power-loss") > 0 ||
                               std::ranges::count(kinds, name_of(FaultId::failover)) > 0;
    if (recipe->must_be_first && !may_fail_over) continue;
    std::erase_if(left, selects);
    // Most published failures of clusters need a change of the leader.
    recipes.insert(recipes.end(), recipe->aim == Target::leader ? 3 : 1, recipe);
  }
  Episodes episodes(scenario, facts);
  while (!recipes.empty() && (episodes.end() == 0s || episodes.end() + 2s < scenario.duration)) {
    episodes.add(*random.pick(recipes), random);
    std::erase_if(recipes, [](const ClusterRecipe* recipe) { return recipe->must_be_first; });
  }
  return left;
}

}  // namespace lockstep
