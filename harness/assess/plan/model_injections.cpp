#include "harness/assess/plan/model_injections.hpp"

#include <algorithm>

#include "harness/injection/long_holds.hpp"
#include "harness/matrix/cell.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep::assess {
namespace {

/// A fault class of the matrix.
struct MatrixColumn {
  std::string_view name;
  Condition condition;
};

constexpr MatrixColumn matrix_columns[] = {
    {"pause", conditions::long_pause},
    {"client-crash", conditions::client_crash},
    {"partition", conditions::partition},
    {"one-way-partition", conditions::lost_replies},
    {"message-delay", conditions::message_delay},
    {"packet-loss", conditions::lost_packets},
    {"late-reply", conditions::late_reply},
    {"delayed-write", conditions::delayed_write},
    {"server-restart", conditions::server_restart},
    {"state-loss", conditions::lost_state},
    {"failover", conditions::leader_change},
    {"client-clock-jump", conditions::client_clock},
    {"server-clock-forward", conditions::server_clock},
    {"server-clock-back", conditions::server_clock},
    {"small-drift", conditions::clock_drift},
    {"large-drift", conditions::clock_drift},
};

void set_clocks_apart(Scenario& scenario, const Backend&, Random& random) {
  aim::set_clocks_apart(scenario, random);
}

void client_jumps_back_during_hold(Scenario& scenario, const Backend& backend, Random& random) {
  aim::client_jumps(scenario, backend, random);
  aim::set_clock_back_during_hold(scenario);
}

void drift_during_hold(Scenario& scenario, const Backend& backend, Random& random) {
  aim::drift_within(scenario, backend, random);
  aim::drift_clocks_during_hold(scenario);
}

/// A service that times its leases by the wall clock keeps the crashed holder's lock for an hour.
void server_jumps_back_as_holder_crashes(Scenario& scenario, const Backend& backend,
                                         Random& random) {
  Fault crash = aim::fault_of("crash", {"self"});
  aim::at_hold(crash, random);
  Fault jump = aim::fault_of("clock-jump", {});
  jump.amount = -Duration(1h).count();
  jump.when = crash.when;
  scenario.faults.push_back(std::move(crash));
  aim::strike(scenario, jump, aim::choose_prey(scenario, backend, random));
}

/// It shows for how long the others are blocked.
void crash_at_grant(Scenario& scenario, const Backend&, Random& random) {
  Fault crash = aim::fault_of("crash", {"self"});
  crash.when = {.step = "granted", .occurrence = static_cast<std::uint32_t>(random.between(1, 4))};
  scenario.faults.push_back(std::move(crash));
}

void reset_connection(Scenario& scenario, const Backend& backend, Random& random) {
  Fault reset = aim::fault_of("connection-reset", {"self"});
  aim::at_any_step(reset, backend, random);
  scenario.faults.push_back(std::move(reset));
}

void redis_errors(Scenario& scenario, const Backend& backend, Random& random) {
  const std::vector<std::string> replies{"NOSCRIPT", "READONLY", "OOM", "LOADING"};
  const Duration lease = aim::lease_of(scenario);
  Fault errors = aim::fault_of("redis-error", {}, random.between(lease / 10, lease * 3 / 2));
  errors.detail = random.pick(replies);
  aim::at_any_step(errors, backend, random);
  aim::strike(scenario, errors, {aim::most_servers(scenario, backend, random)});
}

void terminate_client(Scenario& scenario, const Backend& backend, Random& random) {
  const Duration lease = aim::lease_of(scenario);
  Fault deploy = aim::fault_of("sigterm", {"self"});
  const Duration grace = random.scale_between(lease / 100, lease);
  deploy.amount = Duration(std::chrono::ceil<std::chrono::milliseconds>(grace)).count();
  aim::at_any_step(deploy, backend, random);
  scenario.faults.push_back(std::move(deploy));
}

void race_release_with_renewal(Scenario& scenario, const Backend&, Random& random) {
  Fault race = aim::fault_of("release-race", {"self"});
  if (random.below(2) == 0) race.detail = "slow-reply";
  race.when.step = "granted";
  race.when.occurrence = static_cast<std::uint32_t>(random.between(1, 4));
  scenario.faults.push_back(std::move(race));
}

/// The voters lose power just after they have elected a leader, which they then cannot reach. They
/// must remember their votes, or they elect another leader for the same term.
void voters_lose_power(Scenario& scenario, const Backend& backend, Random& random) {
  const std::string group(backend.product);
  const Duration lease = aim::lease_of(scenario);
  Fault crash = aim::fault_of("crash", {group + ":leader"}, random.between(lease / 20, lease / 2));
  aim::at_hold(crash, random);
  Fault cut = aim::fault_of("partition", {"self"}, lease);
  cut.when = {.step = std::string(elected_step), .occurrence = 2};
  Fault outage = aim::fault_of("power-loss", {group + ":majority"}, random.between(5, 100) * 1ms);
  outage.when = cut.when;
  scenario.faults.insert(scenario.faults.end(), {crash, cut, outage});
}

/// One server, most often the leader, is out of action for up to two leases.
Fault fault_of_one_server(const char* kind, const Scenario& scenario, const Backend& backend,
                          Random& random) {
  const std::vector<std::string> servers = aim::granting_servers(scenario, backend);
  const Duration lease = aim::lease_of(scenario);
  const std::string server = random.below(3) == 0 ? random.pick(servers) : servers.front();
  Fault fault = aim::fault_of(kind, {server}, random.between(lease / 4, lease * 2));
  aim::at_hold(fault, random);
  return fault;
}

void pause_server(Scenario& scenario, const Backend& backend, Random& random) {
  scenario.faults.push_back(fault_of_one_server("pause", scenario, backend, random));
}

/// Clients can still reach the server.
void cut_server_off(Scenario& scenario, const Backend& backend, Random& random) {
  Fault cut = fault_of_one_server("partition", scenario, backend, random);
  cut.detail = "pair";
  for (const std::string& peer : aim::granting_servers(scenario, backend)) {
    if (peer != cut.targets.front()) cut.targets.push_back(peer);
  }
  scenario.faults.push_back(std::move(cut));
}

}  // namespace

std::vector<Injection> injections_for(const Backend& backend) {
  std::vector<Injection> all;
  for (const auto& [name, condition] : matrix_columns) {
    const FaultClass& fault_class = *find_fault_class(name);
    if (!can_strike(fault_class, backend)) continue;
    all.push_back(
        {condition.assumed_away(!tolerates(backend, fault_class)), fault_class.aim, name});
  }
  all.push_back({conditions::short_pause, aim::between_commands});
  all.push_back({conditions::client_clock, set_clocks_apart});
  all.push_back({conditions::client_clock, client_jumps_back_during_hold});
  all.push_back({conditions::clock_drift, drift_during_hold});
  if (backend.replicated)
    all.push_back({conditions::server_clock, server_jumps_back_as_holder_crashes});
  if (backend.claims.one_leader_per_term)
    all.push_back({conditions::election_outage, voters_lose_power});
  if (backend.leader_asks_majority) all.push_back({conditions::slow_leader, aim::slow_leader});
  const bool renews = !aim::renewing_step(backend).empty();
  if (renews) all.push_back({conditions::late_reply, aim::late_renewal});
  const auto add_if_possible = [&](const Injection& injection) {
    if (harmless_to(std::string(backend.name), name_of(injection.condition.id)).empty())
      all.push_back(injection);
  };
  add_if_possible({conditions::connection_reset, reset_connection});
  add_if_possible({conditions::redis_error, redis_errors});
  add_if_possible({conditions::sigterm, terminate_client});
  if (renews) add_if_possible({conditions::release_race, race_release_with_renewal});
  if (backend.replicated) {
    all.push_back({conditions::server_pause, pause_server});
    all.push_back({conditions::server_partition, cut_server_off});
  }
  all.push_back({conditions::client_crash, crash_at_grant});
  return all;
}

}  // namespace lockstep::assess
