#include "harness/assess/experiments/worst_moments.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "backends/backend.hpp"
#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"

namespace lockstep::assess {

Scenario with_work(Scenario scenario, Duration work) {
  scenario.workload_settings.put("work_min", work);
  scenario.workload_settings.put("work_max", work);
  return scenario;
}

bool uses_up_lease(FaultId fault) {
  using enum FaultId;
  constexpr std::array faults{pause,          partition,         redis_error,
                              server_restart, server_clock_jump, client_clock_jump};
  return std::ranges::count(faults, fault) > 0;
}

std::vector<Heartbeat> riskiest_moments(const Outcome& fault_free, FaultId fault) {
  const bool is_pause = fault == FaultId::pause;
  std::vector<Heartbeat> moments;
  if (uses_up_lease(fault)) moments = riskiest_heartbeats(fault_free, is_pause);
  if (!is_pause)
    std::ranges::move(beginnings_of_longest_holds(fault_free), std::back_inserter(moments));
  return moments;
}

WorstMoments::WorstMoments(Scenario scenario, const Bounds& bounds) {
  if (find_backend(scenario.lock)->guests != nullptr) {
    observed_ = watched_run(scenario, {}, bounds);
    heartbeats_ = riskiest_moments(observed_, FaultId::pause);
    std::ranges::move(beginnings_of_longest_holds(observed_), std::back_inserter(heartbeats_));
    return;
  }
  if (scenario.workload_settings.contains("work_max")) {
    const Duration longest = scenario.workload_settings.duration("work_max");
    scenario = with_work(std::move(scenario), longest);
  }
  observed_ = watched_run(scenario, {.trace = true}, bounds);
  heartbeats_ = session_heartbeats(observed_);
  // A server may expire sessions only at intervals, so several holds are tried.
  constexpr std::size_t most_holds = 8;
  sort_stably_by(heartbeats_, [](const Heartbeat& one) { return -one.silence; });
  heartbeats_.resize(std::min(heartbeats_.size(), most_holds));
}

std::vector<Scenario> WorstMoments::runs_with(const std::vector<Fault>& faults) const {
  const auto is_drift = [](const Fault& fault) { return fault.kind == FaultKindId::clock_drift; };
  const auto run_with = [&](const auto& aimed) {
    Scenario run = observed_.scenario;
    for (const Fault& fault : faults) {
      run.faults.push_back(is_drift(fault) ? fault : aimed(fault));
      // The end of the run would cut the fault short.
      run.duration = std::max(run.duration, observed_.scenario.duration + fault.lasts);
    }
    return run;
  };
  if (std::ranges::all_of(faults, is_drift)) return {run_with(std::identity())};
  std::vector<Scenario> runs;
  for (const char* const step : {"checked", "granted", "read", "wrote"}) {
    runs.push_back(run_with([&](Fault fault) {
      fault.when = {.step = step, .occurrence = 1};
      return fault;
    }));
  }
  for (const Heartbeat& one : heartbeats_) {
    runs.push_back(run_with([&](const Fault& fault) {
      // A delay of all links has no single server.
      Heartbeat moment = one;
      moment.server.clear();
      return with_fault_before(moment, fault, observed_).faults.front();
    }));
  }
  return runs;
}

}  // namespace lockstep::assess
