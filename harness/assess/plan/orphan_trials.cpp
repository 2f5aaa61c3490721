#include "harness/assess/plan/orphan_trials.hpp"

#include <algorithm>

#include "core/orphans.hpp"
#include "harness/assess/plan/point_rules.hpp"

namespace lockstep::assess {
namespace {

constexpr Duration downtime_of_holder = 500ms;

/// A node is not restarted while it has orphans, so the other clients must not depend on it.
bool others_can_run_without_one_client(const Outcome& observed, const Profile& profile) {
  return observed.scenario.clients > 1 && profile.peers.empty() && !profile.awaits_restart &&
         !profile.has_invariants && !profile.has_callers;
}

}  // namespace

std::vector<Trial> orphan_trials(const Outcome& observed, const Profile& profile) {
  const Record& record = observed.record;
  if (!profile.type.is_program || !profile.reports_holds || record.beliefs.empty() ||
      !others_can_run_without_one_client(observed, profile))
    return {};
  const Belief& hold = record.beliefs.front();
  const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
  if (record.cluster.group_of(holder) != nullptr) return {};
  // A program has started most of its children by the end of its hold.
  const WorldTime end = std::min(hold.to, record.healed_at);
  const WorldTime at = std::chrono::floor<std::chrono::microseconds>(end - (end - hold.from) / 10);
  if (at <= hold.from) return {};
  Trial trial{.scenario = observed.scenario, .conditions = {conditions::sigterm}};
  trial.scenario.faults = {
      {"sigterm", {holder}, {.at = at}, downtime_of_holder, 0, std::string(orphans_detail)}};
  trial.scenario.duration = std::chrono::ceil<std::chrono::seconds>(at - record.cluster.ready_at +
                                                                    2 * downtime_of_holder);
  return {trial};
}

std::vector<Trial> longer_orphan_trials(const Trial& trial, const Outcome& outcome,
                                        const Profile& profile) {
  const Record& record = outcome.record;
  if (trial.saved || trial.is_retry || record.faults.empty() ||
      std::ranges::none_of(trial.scenario.faults, leaves_orphans) ||
      record.faults.front().to < record.healed_at)
    return {};
  Trial longer = trial;
  longer.is_retry = true;
  longer.scenario.duration += std::chrono::ceil<std::chrono::seconds>(
      std::min(profile.type.lease, longest_tested_lease) * 11 / 10 + profile.expiry_delay +
      profile.retry_interval + 1s);
  return {longer};
}

}  // namespace lockstep::assess
