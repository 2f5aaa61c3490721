#include "harness/search/default_faults.hpp"

#include <algorithm>
#include <cstdlib>

#include "backends/backend.hpp"
#include "harness/injection/aim.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/matrix/cell.hpp"
#include "harness/run.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

constexpr std::string_view client_clock_jumps = "Jc";
constexpr std::string_view slight_drift = "d";

bool is_borne(const FaultClass& fault_class, const Backend& backend) {
  if (!can_strike(fault_class, backend)) return false;
  switch (fault_class.borne_by) {
    case BorneBy::right_locks: return true;
    case BorneBy::where_one_fails:
      return backend.replicated || backend.standby_knows_all || backend.quorum > 1;
    case BorneBy::right_groups: return backend.replicated;
    case BorneBy::nobody: break;
  }
  return false;
}

/// What right locks of this kind bear besides, and the matrix has no column for.
std::vector<FaultClass> further_troubles(const Backend& backend) {
  std::vector<FaultClass> troubles;
  if (backend.leader_asks_majority) {
    troubles.push_back({"", "a leader whose clock is slow", aim::slow_leader, aim::fault_met_hold});
  }
  if (backend.claims.checks_lease && !aim::renewing_step(backend).empty()) {
    troubles.push_back({"", "a renewal's reply slower than the lease, no client timeout",
                        aim::late_renewal, aim::fault_met_hold});
  }
  return troubles;
}

/// One seed in so many tries one of those.
constexpr std::uint64_t further_one_in = 8;

/// Where a lock takes two commands for what has to be one, no step may be marked between them.
FaultClass between_commands() {
  return {"", "a client paused or killed between any two commands", aim::between_commands,
          aim::fault_met_hold};
}
constexpr std::uint64_t between_commands_one_in = 7;

/// What was given stays as it is: clients, settings, and all that hangs on them.
class Given {
 public:
  explicit Given(const DrawOptions& options) : options_(options) {}

  bool has(std::string_view name) const {
    return std::ranges::find(options_.given, name) != options_.given.end();
  }

  void put_into(Scenario& scenario) const {
    const Scenario& base = options_.base;
    if (has("clients")) scenario.clients = base.clients;
    if (has("duration")) scenario.duration = base.duration;
    put(scenario.lock_settings, base.lock_settings);
    put(scenario.workload_settings, base.workload_settings);
    if (scenario.lock_settings.contains("permits")) fit_permits(scenario);
  }

 private:
  void put(Settings& settings, const Settings& base) const {
    for (const Settings::Entry& entry : base.entries()) {
      if (has(entry.name) && settings.contains(entry.name)) settings.put(entry.name, entry.value);
    }
  }

  /// One client more than there are permits, or nobody ever waits.
  void fit_permits(Scenario& scenario) const {
    const std::int64_t permits = scenario.lock_settings.number("permits");
    if (!has("clients")) {
      scenario.clients = std::max(scenario.clients, permits + 1);
    } else if (!has("permits")) {
      const std::int64_t most = std::max<std::int64_t>(scenario.clients - 1, 1);
      scenario.lock_settings.put("permits", std::min(permits, most));
    }
  }

  const DrawOptions& options_;
};

/// A lock with readers is read in every other run.
std::string workload_for(const Backend& backend, Random& random) {
  return backend.claims.readers && random.below(2) == 0 ? "document" : "";
}

/// Some work takes longer than a lease: what renews one has to do so, more than once.
void work_beyond(Scenario& scenario, Duration lease) {
  scenario.workload_settings.put("work_max", lease * 5 / 2);
  scenario.duration = lease * 8;
}

/// Who trusts a wall clock goes on for too long when it is set back under a hold that lasts.
void set_back_under_a_hold(Scenario& scenario, Duration lease) {
  work_beyond(scenario, lease);
  for (Fault& fault : scenario.faults) {
    if (fault.kind != "clock-jump" || fault.when.step.empty()) continue;
    fault.targets = {"self"};
    fault.amount = -std::abs(fault.amount);
  }
}

/// Who allows for no drift goes on for too long when its clock is slow, the servers' are fast, and
/// its work fills the lease.
void drift_against_a_hold(Scenario& scenario, Duration lease) {
  work_beyond(scenario, lease);
  scenario.workload_settings.put("work_min", lease);
  const std::vector<std::string> clients = node_names(scenario).clients;
  for (Fault& fault : scenario.faults) {
    if (fault.kind != "clock-drift") continue;
    const bool of_client = std::ranges::find(clients, fault.targets.front()) != clients.end();
    fault.amount = of_client ? -aim::drift_allowed_ppb : aim::drift_allowed_ppb;
  }
}

/// What the lock claims to be good for is used: its tokens, its own store. Readers come in any
/// order, which a resource that counts tokens on reads would take for lateness.
ResourcePolicy resource_for(const Backend& backend, const std::string& workload, Random& random) {
  std::vector<ResourcePolicy> policies = {ResourcePolicy::none};
  if (!workload.empty() && find_workload(workload)->needs_readers) return policies.front();
  if (backend.claims.ordered_token) policies.push_back(ResourcePolicy::fence_all);
  if (backend.claims.guarded_store) policies.push_back(ResourcePolicy::same_store);
  return random.pick(policies);
}

}  // namespace

bool draws_usual_trials(const DrawOptions& options) {
  return options.faults.size() == 1 && options.faults.front() == usual_faults;
}

bool has_usual_trials(const Scenario& base) {
  const Backend& backend = *find_backend(base.lock);
  return backend.guests == nullptr && base.lock_settings.contains(backend.lease);
}

std::vector<std::string> usual_kinds() {
  return {"gc-pause", "crash", "partition", "delay", "loss"};
}

Scenario usual_trial(const DrawOptions& options, std::uint64_t seed) {
  const Backend& backend = *find_backend(options.base.lock);
  Random random(seed, "usual trial");
  std::vector<const FaultClass*> borne;
  for (const FaultClass& one : all_fault_classes()) {
    if (is_borne(one, backend)) borne.push_back(&one);
  }
  FaultClass chosen = *random.pick(borne);
  Random unmarked(seed, "between commands");
  if (unmarked.below(between_commands_one_in) == 0) chosen = between_commands();
  const std::vector<FaultClass> further = further_troubles(backend);
  Random other(seed, "further trouble");
  if (!further.empty() && other.below(further_one_in) == 0) chosen = other.pick(further);
  const Given given(options);
  Circumstances circumstances;
  circumstances.workload = given.has("workload") ? options.base.workload  //
                                                 : workload_for(backend, random);
  circumstances.clocks_apart = random.below(4) == 0;
  circumstances.begin_together = random.below(4) == 0;
  if (given.has(backend.lease)) {
    circumstances.lease = options.base.lock_settings.duration(backend.lease);
  }
  const bool long_work = random.below(3) == 0;
  circumstances.given = [&](Scenario& scenario) {
    if (long_work) work_beyond(scenario, scenario.lock_settings.duration(backend.lease));
    // Who comes early goes on as long as the others: a lock that nobody asks for has no faults.
    const std::string operations = "operations";
    scenario.workload_settings.put(operations, options.base.workload_settings.number(operations));
    // In which order several locks are taken is for their users to choose, and no trouble of a
    // lock.
    const std::string order = "order";
    if (scenario.workload_settings.contains(order) &&
        options.base.workload_settings.contains(order)) {
      scenario.workload_settings.put(order, options.base.workload_settings.text(order));
    }
    given.put_into(scenario);
  };
  const ResourcePolicy resource = given.has("resource")
                                      ? options.base.resource
                                      : resource_for(backend, circumstances.workload, random);
  Scenario scenario = aimed_scenario(backend, chosen, resource, seed, circumstances);
  if (chosen.code == client_clock_jumps && random.below(2) == 0) {
    set_back_under_a_hold(scenario, scenario.lock_settings.duration(backend.lease));
  }
  if (chosen.code == slight_drift && backend.claims.checks_lease) {
    drift_against_a_hold(scenario, scenario.lock_settings.duration(backend.lease));
  }
  given.put_into(scenario);
  return scenario;
}

bool trial_met_hold(const Outcome& outcome) {
  if (outcome.scenario.faults.empty()) return aim::several_held(outcome);
  return aim::fault_met_hold(outcome);
}

TrialNames usual_trials_of(const Scenario& base) {
  const Backend& backend = *find_backend(base.lock);
  TrialNames names;
  for (const FaultClass& one : all_fault_classes()) {
    if (is_borne(one, backend)) {
      names.tried.push_back(one.summary);
    } else if (can_strike(one, backend)) {
      names.left_out.push_back(one.summary);
    }
  }
  names.tried.push_back(between_commands().summary);
  for (const FaultClass& one : further_troubles(backend)) names.tried.push_back(one.summary);
  return names;
}

}  // namespace lockstep
