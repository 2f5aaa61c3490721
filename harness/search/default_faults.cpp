#include "harness/search/default_faults.hpp"

#include <algorithm>
#include <span>

#include "backends/backend.hpp"
#include "harness/injection/aim.hpp"
#include "harness/injection/cluster_faults.hpp"
#include "harness/injection/long_holds.hpp"
#include "harness/matrix/cell.hpp"
#include "harness/run.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

/// Returns the faults that correct locks of this kind tolerate, but that are not in the matrix.
std::vector<FaultClass> extra_fault_classes(const Backend& backend) {
  std::vector<FaultClass> classes;
  if (backend.leader_asks_majority) {
    classes.push_back({"", "a leader with a slow clock", aim::slow_leader, aim::fault_met_hold});
  }
  if (backend.claims.checks_lease && !aim::renewing_step(backend).empty()) {
    classes.push_back({"", "renewal replies that take longer than the lease", aim::late_renewal,
                       aim::fault_met_hold});
  }
  return classes;
}

/// One seed in this many uses one of extra_fault_classes().
constexpr std::uint64_t extra_one_in = 8;

/// Finds locks that use two commands for an atomic action and mark no protocol step between them.
FaultClass between_commands() {
  return {"", "a pause or crash between any two commands", aim::between_commands,
          aim::fault_met_hold};
}
constexpr std::uint64_t between_commands_one_in = 7;

/// The values that the user set explicitly, which a generated scenario must keep.
class FixedValues {
 public:
  explicit FixedValues(const DrawOptions& options) : options_(options) {}

  bool has(std::string_view name) const {
    return std::ranges::find(options_.given, name) != options_.given.end();
  }

  void apply_to(Scenario& scenario) const {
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

  /// Ensures that there are more clients than permits. Otherwise no client would ever wait.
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

/// A lock with a shared mode gets a workload with readers in half of the runs.
std::string workload_for(const Backend& backend, Random& random) {
  return backend.claims.readers && random.below(2) == 0 ? "document" : "";
}

/// Chooses among the resource policies that the lock supports. Workloads with readers get no
/// fencing, because readers arrive in any order and would be rejected as stale.
ResourcePolicy resource_for(const Backend& backend, const std::string& workload, Random& random) {
  if (!workload.empty() && find_workload(workload)->needs_readers) return ResourcePolicy::none;
  const std::vector<ResourcePolicy> policies = supported_resources(backend);
  return random.pick(policies);
}

/// Applies the user's values before a fault is aimed, because the fault's timing depends on them.
void prepare(Scenario& scenario, const DrawOptions& options, bool long_work) {
  if (long_work) aim::outlast_lease(scenario);
  // Keep the base's operation count, so that no client stops early. An unused lock shows no bugs.
  const std::string operations = "operations";
  scenario.workload_settings.put(operations, options.base.workload_settings.number(operations));
  // Keep the base's lock order. It is the application's choice, and not a fault to tolerate.
  const std::string order = "order";
  if (scenario.workload_settings.contains(order) &&
      options.base.workload_settings.contains(order)) {
    scenario.workload_settings.put(order, options.base.workload_settings.text(order));
  }
  FixedValues(options).apply_to(scenario);
}

}  // namespace

bool tolerates(const Backend& backend, const FaultClass& fault_class) {
  if (!can_strike(fault_class, backend)) return false;
  switch (fault_class.tolerated_by) {
    case ToleratedBy::all_locks: return true;
    case ToleratedBy::redundant_locks:
      return backend.replicated || backend.standby_knows_all || backend.quorum > 1;
    case ToleratedBy::consensus_groups: return backend.replicated;
    case ToleratedBy::nobody: break;
  }
  return false;
}

std::vector<ResourcePolicy> supported_resources(const Backend& backend) {
  std::vector<ResourcePolicy> policies = {ResourcePolicy::none};
  if (backend.claims.ordered_token) policies.push_back(ResourcePolicy::fence_all);
  if (backend.claims.guarded_store) policies.push_back(ResourcePolicy::same_store);
  return policies;
}

bool uses_default_faults(const DrawOptions& options) {
  return options.faults.size() == 1 && options.faults.front() == default_faults_name;
}

bool supports_default_faults(const Scenario& base) {
  const Backend& backend = *find_backend(base.lock);
  return backend.guests == nullptr && base.lock_settings.contains(backend.lease);
}

std::vector<std::string> fallback_faults(const Scenario& base) {
  if (!server_groups_of(base).empty()) return cluster_fault_names(base);
  if (node_names(base).servers.empty())
    return {"pause", "client-crash", "partition", "delayed-write", "packet-loss"};
  return {"pause",         "server-pause", "client-crash", "server-restart", "partition",
          "delayed-write", "late-reply",   "late-release", "packet-loss"};
}

Scenario default_fault_scenario(const DrawOptions& options, std::uint64_t seed) {
  const Backend& backend = *find_backend(options.base.lock);
  Random random(seed, "usual trial");
  std::vector<const FaultClass*> tolerated;
  for (const FaultClass& one : all_fault_classes()) {
    if (tolerates(backend, one)) tolerated.push_back(&one);
  }
  FaultClass chosen = *random.pick(tolerated);
  Random unmarked(seed, "between commands");
  if (unmarked.below(between_commands_one_in) == 0) chosen = between_commands();
  const std::vector<FaultClass> extra = extra_fault_classes(backend);
  Random other(seed, "further trouble");
  if (!extra.empty() && other.below(extra_one_in) == 0) chosen = other.pick(extra);
  const FixedValues given(options);
  RunConditions circumstances;
  circumstances.workload = given.has("workload") ? options.base.workload  //
                                                 : workload_for(backend, random);
  circumstances.clocks_apart = random.below(4) == 0;
  circumstances.begin_together = random.below(4) == 0;
  if (given.has(backend.lease)) {
    circumstances.lease = options.base.lock_settings.duration(backend.lease);
  }
  const bool long_work = random.below(3) == 0;
  circumstances.given = [&](Scenario& scenario) { prepare(scenario, options, long_work); };
  const ResourcePolicy resource = given.has("resource")
                                      ? options.base.resource
                                      : resource_for(backend, circumstances.workload, random);
  Scenario scenario = aimed_scenario(backend, chosen, resource, seed, circumstances);
  if (chosen.name == "client-clock-jump" && random.below(2) == 0) {
    aim::set_clock_back_during_hold(scenario);
  }
  if (chosen.name == "small-drift" && backend.claims.checks_lease) {
    aim::drift_clocks_during_hold(scenario);
  }
  given.apply_to(scenario);
  return scenario;
}

Scenario scenario_with_shape(const DrawOptions& options, const RunShape& shape,
                             std::uint64_t seed) {
  const Backend& backend = *find_backend(options.base.lock);
  const FixedValues given(options);
  const RunConditions conditions{
      .workload = given.has("workload") ? options.base.workload : shape.workload,
      .begin_together = shape.begin_together,
      .lease = given.has(backend.lease) ? aim::lease_of(options.base) : shape.lease,
      .given = [&](Scenario& scenario) { prepare(scenario, options, shape.long_work); }};
  const ResourcePolicy resource = given.has("resource") ? options.base.resource : shape.resource;
  Scenario scenario =
      aimed_scenario(backend, {"", "", shape.aims.front()}, resource, seed, conditions);
  Random random(seed, "further faults");
  for (const Aim further : std::span(shape.aims).subspan(1)) further(scenario, backend, random);
  given.apply_to(scenario);
  return scenario;
}

bool default_fault_affected_hold(const Outcome& outcome) {
  if (outcome.scenario.faults.empty()) return aim::several_held(outcome);
  return aim::fault_met_hold(outcome);
}

FaultClassNames default_fault_names(const Scenario& base) {
  const Backend& backend = *find_backend(base.lock);
  FaultClassNames names;
  for (const FaultClass& one : all_fault_classes()) {
    if (tolerates(backend, one)) {
      names.tried.push_back(one.summary);
    } else if (can_strike(one, backend)) {
      names.left_out.push_back(one.summary);
    }
  }
  names.tried.push_back(between_commands().summary);
  for (const FaultClass& one : extra_fault_classes(backend)) names.tried.push_back(one.summary);
  return names;
}

}  // namespace lockstep
