#include "harness/assess/plan/replica_trials.hpp"

#include <algorithm>

#include "core/point.hpp"
#include "core/replica_zones.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

constexpr Duration time_of_restart = 500ms;

Trial in_different_zones(const Outcome& observed, const std::vector<std::string>& replicas) {
  Trial trial{
      .scenario = observed.scenario, .conditions = {conditions::time_zone}, .reports_risks = false};
  for (std::size_t i = 0; i < replica_zones.size(); ++i) {
    Fault& fault = trial.scenario.faults.emplace_back(aim::fault_of("time-zone", {replicas[i]}));
    fault.detail = replica_zones.at(i);
  }
  return trial;
}

/// Most conflicts between versions need no restart, and this run is much shorter than a roll.
Trial with_mixed_versions(const Outcome& observed, const std::vector<std::string>& replicas) {
  Trial trial{
      .scenario = observed.scenario, .conditions = {conditions::upgrade}, .reports_risks = false};
  trial.scenario.faults.push_back(aim::fault_of("upgrade", {replicas.front()}));
  return trial;
}

/// One replica after the other gets the new version, and then the previous one again. Each mix
/// lasts for a few holds, even if the replica that was stopped has left its lock behind.
Trial rolling_upgrade(const Outcome& observed, const Profile& profile,
                      const std::vector<std::string>& replicas) {
  const Duration lease = std::min<Duration>(profile.type.lease, 1min);
  const Duration step = std::chrono::ceil<std::chrono::seconds>(
      lease + 4 * (std::min(profile.work, lease) + profile.retry_interval) +
      observed.scenario.programs.period + 2s);
  Trial trial{
      .scenario = observed.scenario, .conditions = {conditions::upgrade}, .reports_risks = false};
  const auto restart = [&](const std::string& replica, WorldTime at) {
    trial.scenario.faults.push_back({"sigterm", {replica}, {.at = at}, time_of_restart});
  };
  const Duration roll = step * std::ssize(replicas);
  WorldTime at = std::chrono::ceil<std::chrono::seconds>(profile.all_started);
  for (const std::string& replica : replicas) {
    at += step;
    trial.scenario.faults.push_back({"upgrade", {replica}, {}, at.time_since_epoch()});
    restart(replica, at);
    trial.scenario.faults.push_back({"upgrade", {replica}, {.at = at + roll}});
    restart(replica, at + roll);
  }
  trial.scenario.duration = (at + roll + step).time_since_epoch();
  return trial;
}

}  // namespace

std::vector<Trial> replica_trials(const Outcome& observed, const Profile& profile) {
  std::vector<Trial> trials;
  if (!profile.type.is_program) return trials;
  std::vector<std::string> replicas = node_names(observed.scenario).clients;
  if (replicas.size() >= replica_zones.size())
    trials.push_back(in_different_zones(observed, replicas));
  if (observed.scenario.programs.previous_command.empty()) return trials;
  std::erase_if(replicas, [group = group_of_node(replicas.front())](const std::string& node) {
    return group_of_node(node) != group;
  });
  if (replicas.size() > 1) trials.push_back(with_mixed_versions(observed, replicas));
  trials.push_back(rolling_upgrade(observed, profile, replicas));
  return trials;
}

}  // namespace lockstep::assess
