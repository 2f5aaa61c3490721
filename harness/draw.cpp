#include "harness/draw.hpp"

#include <algorithm>

#include "backends/backend.hpp"
#include "harness/injection/cluster_faults.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"
#include "harness/search/strategies/stroke.hpp"

namespace lockstep {
namespace {

/// The faults that this seed uses: each with an even chance, at least one.
std::vector<std::string> choose_faults(const DrawOptions& options, Random random) {
  std::vector<std::string> all;
  std::vector<std::string> chosen;
  for (const std::string& name : options.faults) {
    const FaultType* const named = find_named_fault(name);
    if (named != nullptr && named->id == FaultId::failover) continue;  // calm_scenario() adds it.
    if (!options.swarm || random.below(2) == 0) chosen.push_back(name);
    all.push_back(name);
  }
  if (chosen.empty() && !all.empty()) chosen.push_back(random.pick(all));
  return chosen;
}

std::int64_t whole_ms(std::int64_t ns) {
  constexpr std::int64_t ms = 1'000'000;
  return ns > -ms && ns < ms ? ns : ns / ms * ms;
}

/// Milliseconds are exact enough for a person to read.
void round(Fault& fault) {
  fault.lasts = Duration(whole_ms(fault.lasts.count()));
  fault.when.at = WorldTime(Duration(whole_ms(nanos(fault.when.at))));
  if (fault.kind == "clock-jump" || fault.kind == "message-delay")
    fault.amount = whole_ms(fault.amount);
}

/// A pause, crash or partition that waits for a client to reach a step of the protocol hits
/// windows of milliseconds that a random instant misses.
void maybe_aim(Fault& fault, const Backend& backend, const std::vector<std::string>& clients,
               Random& random) {
  if (random.below(2) == 0) return;
  std::vector<std::string_view> steps = {"granted", "read", "checked", "wrote", "releasing"};
  if (backend.guests != nullptr) std::erase(steps, "checked");  // no program says that it does
  steps.insert(steps.end(), backend.steps.begin(), backend.steps.end());
  if (fault.kind == "connection-reset") steps.insert(steps.end(), {"acquiring", command_step});
  fault.when.step = std::string(random.pick(steps));
  fault.when.at = WorldTime{};
  fault.when.occurrence = static_cast<std::uint32_t>(random.between(1, 5));
  const bool client = std::ranges::count(clients, fault.targets.front()) > 0;
  constexpr std::string_view of_one_client[] = {"pause", "crash", "sigterm", "connection-reset"};
  if (client && std::ranges::count(of_one_client, fault.kind) > 0) fault.targets = {"self"};
}

/// Every other fault that strikes a task goes for one of the lock's own, where it has any.
void maybe_aim_at_the_lock(Fault& fault, const FaultKind& kind, const Backend& backend,
                           Random& random) {
  std::vector<std::string_view> steps = backend.steps;
  std::erase_if(steps, [&kind](std::string_view step) { return !kind.strikes_at(step); });
  if (!steps.empty() && random.below(2) == 0) fault.when.step = std::string(random.pick(steps));
}

/// Of the seeds of a swarm, one in so many strikes as the strategies that learn begin to.
constexpr std::uint64_t strokes_one_in = 4;

/// Bugs that need two things within a few steps of the protocol are seldom met by faults that are
/// each drawn on their own, from half of the kinds.
Scenario with_strokes(const Arsenal& arsenal, Scenario scenario, std::int64_t count,
                      Random& random) {
  scenario = arsenal.with(std::move(scenario), arsenal.varied(count, random));
  for (Fault& fault : scenario.faults) round(fault);
  return scenario;
}

/// Uniform up to twice the mean, so that some runs are calm and some are stormy.
std::int64_t fault_count(const DrawOptions& options, const Scenario& scenario, Random random) {
  const bool often = options.fault_every > Duration::zero();
  const Duration lease = cluster_of(scenario).lease;
  const Duration every = often ? options.fault_every : lease * 3 / 2;
  const std::int64_t mean = scenario.duration / std::max<Duration>(every, 1ms);
  return random.between(1, std::clamp<std::int64_t>(mean * 2, 1, 1000));
}

void vary_workload(Scenario& scenario, Random random) {
  NetworkProfile& network = scenario.network;
  if (random.below(2) == 0) network.latency_max = random.scale_between(200us, 20ms);
  network.latency_min = std::min(network.latency_min, network.latency_max);
  if (random.below(4) == 0) network.loss_millionths = 1'000;
  if (random.below(4) == 0) network.tail_millionths = 10'000;
  if (random.below(2) == 0 && scenario.workload_settings.contains("think_max")) {
    scenario.workload_settings.put("think_max", random.scale_between(2ms, 2s));
  }
}

/// The kinds that have no recipe for clusters get one fault each, at a random time.
Scenario with_cluster_faults(Scenario scenario, const DrawOptions& options, const Random& root) {
  const Cluster cluster = cluster_of(scenario);
  Random random = root.fork(6);
  for (const std::string& name : draw_episodes(scenario, options.faults, root.fork(5))) {
    Fault fault = draw_fault(name, random, cluster, scenario.duration);
    round(fault);
    if (fault.when.step.empty()) {
      fault.when = {.step = std::string(ready_step), .after = fault.when.at - WorldTime{}};
    }
    scenario.faults.push_back(std::move(fault));
  }
  return scenario;
}

}  // namespace

Cluster cluster_of(const Scenario& scenario) {
  NodeNames names = node_names(scenario);
  Cluster cluster;
  cluster.clients = std::move(names.clients);
  // Where nobody serves the lock, clients are all that can fail: files are what they have in
  // common.
  cluster.servers = names.servers.empty() ? cluster.clients : std::move(names.servers);
  cluster.resources = std::move(names.resources);
  const std::string_view lease = find_backend(scenario.lock)->lease;
  if (scenario.lock_settings.contains(lease)) {
    cluster.lease = scenario.lock_settings.duration(lease);
  }
  return cluster;
}

Scenario calm_scenario(const DrawOptions& options, std::uint64_t seed) {
  if (options.base_of) return options.base_of(seed);
  Scenario scenario = options.base;
  scenario.seed = seed;
  fill_defaults(scenario);
  if (options.swarm) vary_workload(scenario, Random(seed, "draw").fork(1));
  prepare_for_named_faults(scenario, options, Random(seed, "draw").fork(7));
  return scenario;
}

Scenario draw(const DrawOptions& options, std::uint64_t seed) {
  if (uses_default_faults(options)) return default_fault_scenario(options, seed);
  Scenario scenario = calm_scenario(options, seed);
  const Random root(seed, "draw");
  if (!server_groups_of(scenario).empty()) {
    return with_cluster_faults(std::move(scenario), options, root);
  }
  const auto names = choose_faults(options, root.fork(2));
  if (names.empty()) return scenario;
  const std::int64_t count = fault_count(options, scenario, root.fork(3));
  Random random = root.fork(4);
  if (options.swarm && options.aim && random.below(strokes_one_in) == 0) {
    const Arsenal arsenal(options);
    if (!arsenal.empty()) return with_strokes(arsenal, std::move(scenario), count, random);
  }
  const Cluster cluster = cluster_of(scenario);
  const Backend& backend = *find_backend(scenario.lock);
  for (std::int64_t i = 0; i < count; ++i) {
    Random own = root.fork(100 + static_cast<std::uint64_t>(i));
    Fault fault = draw_fault(own.pick(names), own, cluster, scenario.duration);
    const FaultKind* kind = find_fault_kind(fault.kind);
    round(fault);
    if (kind->strikes_at != nullptr) {
      // One is enough: a process that loses all its threads has merely crashed.
      if (std::ranges::count(scenario.faults, fault.kind, &Fault::kind) > 0) continue;
      maybe_aim_at_the_lock(fault, *kind, backend, own);
    } else if (options.aim && fault.kind != "release-race") {  // It chooses its own step.
      maybe_aim(fault, backend, cluster.clients, own);
    }
    scenario.faults.push_back(std::move(fault));
  }
  return scenario;
}

}  // namespace lockstep
