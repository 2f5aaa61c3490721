#pragma once
// The faults that `test` and `sweep` inject into a cluster of real servers. Starting a cluster is
// slow, so a run has several episodes: a fault, and then time to recover from it.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster_log.hpp"
#include "core/random.hpp"
#include "core/scenario.hpp"

namespace lockstep {

/// What is known about the cluster and its clients. A run without faults can add to it.
struct ClusterFacts {
  std::vector<ServerGroup> groups;
  std::vector<std::string> clients;
  Duration lease{};
  bool was_observed = false;
  std::vector<std::string> leaders{};  // at the end of the observed run
  bool has_holds = true;
  bool uses_datagrams = false;

  /// False if every program is itself a cluster.
  bool has_separate_clients() const;
};
ClusterFacts cluster_facts_of(const Scenario& scenario);

/// What one episode aims at.
struct EpisodeTarget {
  const ServerGroup& group;
  std::string leader;  // a role, or else a node that may lead
  std::string other;   // the same for a follower
  std::string client;
  Duration outage;  // long enough for a failover
  Duration lease;
};

struct ClusterRecipe {
  enum class Aim : std::uint8_t { leader, servers, client };

  std::string_view summary;  // a noun phrase
  std::string_view kind;     // the kind of fault by which --faults selects it
  Aim aim;
  /// Returns faults whose Trigger::after counts from the beginning of the episode. One that has a
  /// step keeps it.
  std::vector<Fault> (*make)(const EpisodeTarget& target, Random& random);
  bool (*fits)(const ServerGroup& group) = nullptr;  // If it is null, every group fits.
  bool must_be_first = false;
  std::string_view summary_without_leader{};  // if `summary` names a role
};

// The summaries of the recipes that replace a dead leader.
constexpr std::string_view leader_crash_recipe = "failover (crash of the leader)";
constexpr std::string_view lagging_failover_recipe = "failover (lagging follower)";

/// The recipes that fit at least one group, with the most productive first.
std::vector<const ClusterRecipe*> cluster_recipes_for(const ClusterFacts& facts);
/// The names of --faults that select all recipes that fit.
std::vector<std::string> cluster_fault_names(const Scenario& scenario);
bool selects_recipe(std::string_view name, const ClusterRecipe& recipe);

/// When an episode begins.
enum class EpisodeStart : std::uint8_t {
  after_recovery,  // from all earlier ones
  during_last,     // or during the recovery from it
  at_election      // the next one, which an earlier episode may cause
};

/// Appends episodes to a scenario.
class Episodes {
 public:
  Episodes(Scenario& scenario, const ClusterFacts& facts) : scenario_(scenario), facts_(facts) {}

  void add(const ClusterRecipe& recipe, Random& random,
           EpisodeStart start = EpisodeStart::after_recovery);
  /// When the cluster will have recovered from the last one, counted from when it was ready.
  Duration end() const { return end_; }

 private:
  Scenario& scenario_;
  const ClusterFacts& facts_;
  Duration end_{};
  Duration last_begin_{};
  std::uint32_t awaited_elections_ = 0;
};

/// Fills the scenario's duration with episodes of these kinds of faults. Returns the kinds that no
/// recipe has.
std::vector<std::string> draw_episodes(Scenario& scenario, std::span<const std::string> kinds,
                                       Random random);

}  // namespace lockstep
