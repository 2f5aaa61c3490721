#include "harness/assess/plan/timing_trials.hpp"

#include <algorithm>
#include <span>

#include "core/scenario.hpp"
#include "harness/assess/status/data_evidence.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {

std::vector<Trial> other_timings(const Outcome& observed, const Profile& profile,
                                 bool has_pooled_sessions) {
  std::vector<Trial> trials;
  if (!runs_deployment(observed.scenario)) return trials;
  const TestEvidence seen = evidence_of(observed.record);
  if (seen.has_invariants && (!seen.loads.empty() || !seen.has_changed_checked_data)) {
    trials.push_back({.scenario = observed.scenario,
                      .conditions = {conditions::checked_rounds},
                      .is_probe = !seen.has_changed_checked_data,
                      .is_optional = true});
    trials.back().scenario.programs.traffic = TrafficPattern::rounds;
  }
  // The stalls of one hold must not add up to a lease.
  if (has_pooled_sessions && profile.type.tolerated_delay >= 500ms) {
    trials.push_back({.scenario = observed.scenario,
                      .conditions = {conditions::thread_switches},
                      .is_optional = true});
    trials.back().scenario.programs.preempts = true;
  }
  return trials;
}

std::vector<Trial> slow_runs(const Outcome& observed, const Profile& profile) {
  std::vector<Trial> trials;
  if (profile.stores.empty()) return trials;
  const auto add = [&](const Condition& condition, Fault fault, Duration amount) {
    fault.amount = Duration(std::chrono::ceil<std::chrono::milliseconds>(amount)).count();
    const std::vector<LoadRequest>& requests = observed.record.application.requests;
    fault.when.at = requests.empty() ? profile.first_request : requests.front().sent - 1ns;
    trials.push_back({.scenario = observed.scenario, .conditions = {condition}});
    trials.back().scenario.faults = {std::move(fault)};
  };
  const Duration tolerated = profile.type.tolerated_delay;
  if (!profile.type.durable_servers.empty()) {
    add(conditions::slow_commits, aim::fault_of("slow-disk", profile.type.durable_servers),
        tolerated / 4);
  }
  for (const std::string& store :
       std::span(profile.stores).first(std::min<std::size_t>(profile.stores.size(), 2))) {
    add(conditions::message_delay, aim::fault_of("message-delay", {store}), tolerated / 40);
  }
  return trials;
}

}  // namespace lockstep::assess
