#include "harness/assess/plan/point_rules.hpp"

#include <algorithm>
#include <map>

#include "core/interruptions.hpp"
#include "core/redis_fault.hpp"
#include "core/scenario.hpp"
#include "core/shared_disk.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

using PointFaults = std::vector<PointFault>;

constexpr Duration restart_time = 500ms;
/// HikariCP and SQLAlchemy wait this long for a connection, and few waiters are more patient.
constexpr Duration usual_timeout = 30s;
/// Programs that keep running for longer use too much CPU time.
constexpr Duration longest_busy_lease = 2min;

PointFault on_self(std::string kind, Duration lasts = {}, std::string detail = {}) {
  PointFault made{aim::fault_of(std::move(kind), {"self"}, lasts)};
  made.fault.detail = std::move(detail);
  return made;
}

Duration rounded_up(Duration length) {
  return std::chrono::ceil<std::chrono::milliseconds>(length / 100) * 100;
}

/// Long enough for the next holder to finish its work.
Duration beyond_lease(const Profile& profile) {
  const Duration lease = profile.type.lease;
  return rounded_up(lease * 11 / 10 + profile.expiry_delay + std::min(profile.work, lease) + 1s);
}

PointFault followed_by(PointFault first, const PointFault& second) {
  first.second = second.fault;
  return first;
}

/// Retry code is often right for one failure, and wrong for two in a row.
PointFaults once_and_twice(const PointFault& fault, bool is_worth_two) {
  if (!is_worth_two) return {fault};
  return {fault, followed_by(fault, fault)};
}

bool works_under_lock(const Point& point) {
  return point.is_in_hold &&
         (point.kind == PointVisit::Kind::hold || (point.changes && !point.ends_something));
}

bool calls_a_server(const Point& point, const Scenario& scenario) {
  return point.kind == PointVisit::Kind::request && !point.server.empty() &&
         std::ranges::count(node_names(scenario).resources, point.server) == 0;
}

/// The first point after each change that a holder makes, or that a program without locks makes.
bool starts_a_phase(const Point& point, const Profile& profile) {
  return point.follows_effect && (point.is_in_hold || !profile.has_holds);
}

/// A stale client does most harm while another one holds the lock, and other harm after that.
PointFaults with_both_endings(const PointFault& fault, const Profile& profile) {
  if (!profile.has_holds) return {fault};
  return {fault, {fault.fault, true}};
}

PointFaults pauses(Duration length, const Profile& profile) {
  return with_both_endings(on_self("pause", length), profile);
}

/// Whether a rival comes along during a pause is partly luck, so a write gets a second one.
PointFaults short_pauses(const Point& point, const Profile& profile, const Scenario&) {
  const Duration length = profile.type.tolerated_delay;
  if (!point.changes) return {on_self("pause", length)};
  if (profile.has_holds) return pauses(length, profile);
  return {on_self("pause", length), on_self("pause", rounded_up(length / 4))};
}

PointFaults crashes(const Point& point, const Profile&, const Scenario&) {
  if (!point.follows_effect && !point.takes_effect) return {};
  return {on_self("crash", restart_time)};
}

/// A crash alone divides the servers in two, and one part is still a majority that agrees. A pause
/// before it leaves three minorities, which get the request early, late and never.
PointFaults crashes_in_slow_broadcasts(const Point& point, const Profile& profile,
                                       const Scenario&) {
  if (point.end_of_broadcast.empty() || !point.takes_effect) return {};
  PointFault crash = on_self("crash", restart_time);
  crash.fault.when.step = point.end_of_broadcast;
  return {followed_by(on_self("pause", profile.type.tolerated_delay), crash)};
}

PointFaults deploys(const Point& point, const Profile&, const Scenario&) {
  if (!point.follows_effect) return {};
  return {on_self("sigterm", restart_time)};
}

PointFaults resets(const Point& point, const Profile& profile, const Scenario& scenario) {
  if (!calls_a_server(point, scenario)) return {};
  const PointFault reset = on_self("connection-reset");
  PointFaults faults = once_and_twice(reset, point.takes_effect && point.recurs);
  // A repeated release does harm only if a rival has got the lock meanwhile.
  if (faults.size() > 1 && profile.has_holds && (point.ends_something || profile.type.hides_grants))
    faults.push_back(followed_by(reset, on_self("pause", profile.type.tolerated_delay)));
  // A client that counts errors as votes is wrong only if most of its servers fail it.
  if (!point.end_of_broadcast.empty() && point.changes && point.recurs) {
    PointFault last = reset;
    last.fault.when.step = point.end_of_broadcast;
    faults.push_back(followed_by(reset, last));
  }
  // Only a real library can treat the end of the stream differently from a reset.
  if (point.takes_effect && point.recurs && profile.type.is_program)
    faults.push_back(on_self("connection-reset", {}, "close"));
  return faults;
}

/// A client can do nothing about a release that fails, and a failed commit is like a lost reply.
PointFaults sql_errors(const Point& point, const Profile&, const Scenario&) {
  if (!is_sql(point.protocol) || point.ends_something || !point.is_in_transaction) return {};
  return once_and_twice(on_self("sql-error"), point.changes && point.recurs);
}

PointFaults sql_timeouts(const Point& point, const Profile&, const Scenario&) {
  if (!is_sql(point.protocol) || point.ends_something || point.is_in_transaction) return {};
  return {on_self("sql-error", {}, "timeout")};
}

PointFaults http_errors(const Point& point, const Profile&, const Scenario& scenario) {
  if (!is_over_http(point.protocol) || !calls_a_server(point, scenario)) return {};
  return once_and_twice(on_self("http-error"), point.changes && point.recurs);
}

/// A client can do nothing about a release that fails.
PointFaults missing_responders(const Point& point, const Profile&, const Scenario&) {
  if (point.protocol != Protocol::nats || !point.uses_lock || point.ends_something) return {};
  return {on_self("no-responders")};
}

/// Each error lasts for the call and for a sync after it, but too briefly for a lease to expire.
PointFaults disk_errors(const Point& point, const Profile& profile, const Scenario&) {
  const auto error = [](std::string_view detail) {
    return on_self("disk-error", 20ms, std::string(detail));
  };
  if (!profile.has_holds || (!point.creates_file && !point.writes_file)) return {};
  if (point.creates_file) return {error(shared_disk::full)};
  return {error(shared_disk::full), error(shared_disk::writes), error(shared_disk::syncs)};
}

/// The errors last until after the release, which they then hit.
PointFaults redis_errors(const Point& point, const Profile& profile, const Scenario&) {
  const LockType& type = profile.type;
  if (type.has_simulated_service && point.renews) {
    PointFault refusal = on_self("redis-error", 50ms, "READONLY");
    refusal.fault.targets = {point.server};
    return {refusal};
  }
  if (!type.has_simulated_service || point.kind != PointVisit::Kind::hold ||
      profile.servers.empty())
    return {};
  PointFaults faults;
  for (const std::string_view error : redis_error_names) {
    const Duration lasts = rounded_up(std::min(profile.work, type.lease / 2) + 500ms);
    faults.push_back(on_self("redis-error", lasts, std::string(error)));
    faults.back().fault.targets = {profile.servers.front()};
  }
  return faults;
}

/// The reply waits for a timer at each request that matters to a lock. The request itself waits
/// only if it is about the lock, because a write that arrives after its timeout is `delayed-write`.
PointFaults timer_races(const Point& point, const Profile& profile, const Scenario& scenario) {
  const LockType& type = profile.type;
  const bool is_file_call = point.protocol == Protocol::file;
  if (!type.is_program || !profile.has_holds || (point.server.empty() && !is_file_call) ||
      !(point.changes || point.is_in_hold || point.follows_effect))
    return {};
  // A lease that runs out is a limit of the design, which other faults show.
  const Duration lease = type.lease_is_known ? type.lease * 17 / 20 - profile.work : usual_timeout;
  const Duration limit = type.renews ? std::max(lease, type.lease / 2) : lease;
  if (limit <= timer_race::search_without_timer) return {};
  const auto race = [&](std::string_view detail) {
    return on_self("timer-race", rounded_up(std::min(limit, usual_timeout) + 100ms),
                   std::string(detail));
  };
  if (is_file_call)
    return point.uses_lock ? PointFaults{race(timer_race::call_after)} : PointFaults{};
  PointFaults faults{race(timer_race::reply_after)};
  faults.front().may_meet_renewal = point.is_in_hold && !point.uses_lock && point.changes;
  const bool may_be_about_lock = type.hides_grants && point.changes && !profile.has_invariants &&
                                 calls_a_server(point, scenario);
  if (point.uses_lock || may_be_about_lock) faults.push_back(race(timer_race::call_after));
  // Only the last renewal of a hold has the end of the work among its next timers.
  for (PointFault& fault : faults) fault.position = point.renews ? point.visits_per_hold : 0;
  return faults;
}

/// `connection-reset` and `sql-error` make the calls to the lock's own store fail.
PointFaults work_errors(const Point& point, const Profile& profile, const Scenario& scenario) {
  if (!point.is_in_hold || point.kind != PointVisit::Kind::request || point.server.empty())
    return {};
  const bool may_keep_lock =
      calls_a_server(point, scenario) &&
      (profile.lock_stores.empty() || profile.lock_stores.contains(point.server));
  return may_keep_lock ? PointFaults{} : PointFaults{on_self("work-error")};
}

PointFaults interrupts(const Point& point, const Profile& profile, const Scenario&) {
  if (!profile.type.is_program || !works_under_lock(point) || point.uses_lock) return {};
  return {on_self("sigint", restart_time)};
}

PointFaults disconnects(const Point& point, const Profile& profile, const Scenario&) {
  if (!profile.has_callers || !(point.is_in_hold || point.uses_lock) || point.ends_something)
    return {};
  return {on_self("disconnect")};
}

/// Without a known lock, there may still be a timeout after which another client takes over.
PointFaults long_pauses(const Point& point, const Profile& profile, const Scenario&) {
  PointFault pause = on_self("pause", beyond_lease(profile));
  if (profile.type.lease > longest_busy_lease && profile.type.is_program) {
    pause.fault.detail = all_idle_detail;
    pause.fault.amount = profile.type.lease.count();
    pause.fault.lasts = profile.type.lease + rounded_up(profile.work + point.rivalry.period + 2s);
  }
  const PointFaults one{pause};
  if (!profile.type.lease_is_known) {
    // Under an unseen lock, even the first write may rely on a read.
    const bool may_be_stale = !profile.has_holds && point.takes_effect;
    return starts_a_phase(point, profile) || may_be_stale ? one : PointFaults();
  }
  if (point.is_in_hold && (point.changes || point.kind == PointVisit::Kind::hold)) {
    return with_both_endings(pause, profile);
  }
  // A client may have decided to take the lock, or have taken a part of it.
  return point.takes_effect || point.follows_effect ? one : PointFaults();
}

/// The holder keeps its lock, so whatever a waiter does after its timeout is the waiter's mistake.
PointFaults slow_holders(const Point& point, const Profile& profile, const Scenario&) {
  const LockType& type = profile.type;
  if (!works_under_lock(point) || !type.is_program || (type.hides_grants && type.lease_is_known))
    return {};
  Duration length =
      (profile.longest_timeout > 0s ? std::min(profile.longest_timeout, longest_busy_lease)
                                    : usual_timeout) +
      2s;
  if (profile.shortest_lease > 0s)
    length = std::min(length, profile.shortest_lease * 9 / 10 - profile.work);
  if (length < type.tolerated_delay * 3 / 2) return {};
  return {on_self("pause", rounded_up(length))};
}

/// A program's work cannot be lengthened from outside, but a server that it uses can be slow.
PointFaults long_work(const Point& point, const Profile& profile, const Scenario& scenario) {
  // A slow lock server would also delay the renewals, which long work does not.
  if (profile.uses_resource && calls_a_server(point, scenario) &&
      (profile.lock_stores.empty() || profile.lock_stores.contains(point.server)))
    return {};
  if (!point.is_in_hold || point.kind != PointVisit::Kind::request || point.ends_something ||
      point.changes || point.server.empty() || !profile.type.lease_is_known) {
    return {};
  }
  PointFault slow = on_self("message-delay", 10ms, "one-way");
  slow.fault.targets = {point.server, "self"};
  slow.fault.amount = (profile.type.lease * 12 / 5).count();
  if (point.visits_per_hold < 2) return {slow};
  // One request may serve several parts of a hold, of which only some are covered by renewals.
  PointFaults faults(2, slow);
  faults.front().position = 1;
  faults.back().position = point.visits_per_hold;
  return faults;
}

PointFaults partitions(const Point& point, const Profile& profile, const Scenario&) {
  if (!starts_a_phase(point, profile) || profile.servers.empty()) return {};
  PointFault cut = on_self("partition", beyond_lease(profile), "pair");
  constexpr std::size_t most_servers = 15;
  std::copy_n(profile.servers.begin(), std::min(profile.servers.size(), most_servers),
              std::back_inserter(cut.fault.targets));
  return with_both_endings(cut, profile);
}

/// Servers with one name and different numbers fail together.
std::map<std::string, std::vector<std::string>> groups_of_stores(const Profile& profile) {
  std::map<std::string, std::vector<std::string>> groups;
  for (const std::string& store : profile.stores)
    groups[store.substr(0, store.rfind('-'))].push_back(store);
  return groups;
}

Duration downtime_of(const Profile& profile) {
  return std::min<Duration>(rounded_up(profile.type.lease / 20), 200ms);
}

bool may_keep_lock(const std::vector<std::string>& servers, const Profile& profile) {
  const auto has_granted = [&](const std::string& one) {
    return profile.lock_stores.contains(one);
  };
  return profile.lock_stores.empty() || std::ranges::any_of(servers, has_granted);
}

/// The holder waits until the server is back and a rival has had its turn.
PointFaults with_waiting_holder(const std::string& kind, const Point& point,
                                const Profile& profile) {
  PointFaults faults;
  if (!works_under_lock(point) || !profile.type.is_program) return faults;
  const Duration downtime = downtime_of(profile);
  for (const auto& [name, servers] : groups_of_stores(profile)) {
    if (may_keep_lock(servers, profile))
      faults.push_back({.fault = aim::fault_of(kind, servers, downtime),
                        .holds_client = std::max(profile.type.tolerated_delay, 2 * downtime)});
  }
  return faults;
}

/// A renewal, and the release after it, both give up before the server is back.
PointFaults outages(const Point& point, const Profile& profile, const Scenario&) {
  PointFaults faults;
  if (!starts_a_phase(point, profile) || !profile.type.is_program) return faults;
  const Duration lease = profile.type.lease_is_known ? profile.type.lease : 0s;
  for (const auto& [name, servers] : groups_of_stores(profile))
    faults.push_back({aim::fault_of(
        "crash", servers, rounded_up(std::min(lease, longest_busy_lease) + usual_timeout + 2s))});
  return faults;
}

PointFaults restarts(const Point& point, const Profile& profile, const Scenario&) {
  PointFaults faults = with_waiting_holder("crash", point, profile);
  if (!point.follows_effect) return faults;
  for (const auto& [name, servers] : groups_of_stores(profile)) {
    faults.push_back({aim::fault_of("crash", servers, downtime_of(profile))});
    // A waiter may exit when it is refused a connection. One that never notices the restart gets
    // the lost lock.
    if (profile.type.has_simulated_service && point.is_in_hold)
      faults.push_back({aim::fault_of("crash", servers, 1ms)});
  }
  return faults;
}

/// The simulated Redis loses its state in every restart.
PointFaults lost_disks(const Point& point, const Profile& profile, const Scenario&) {
  if (profile.type.has_simulated_service) return {};
  PointFaults faults = with_waiting_holder("state-loss", point, profile);
  if (!starts_a_phase(point, profile)) return faults;
  for (const auto& [name, servers] : groups_of_stores(profile))
    faults.push_back({aim::fault_of("state-loss", servers, downtime_of(profile))});
  return faults;
}

PointFaults lossy_links(const Point& point, const Profile& profile, const Scenario& scenario) {
  if (!calls_a_server(point, scenario) || !point.changes) return {};
  PointFault loss = on_self("packet-loss", rounded_up(profile.type.lease));
  loss.fault.amount = 200'000;
  return {loss};
}

PointFaults clock_jumps(std::vector<std::string> nodes, const Profile& profile) {
  if (nodes.empty()) return {};
  PointFault jump{aim::fault_of("clock-jump", std::move(nodes))};
  jump.fault.amount = (profile.type.lease * 2).count();
  return {jump};
}

/// A jump of all clocks makes the holder's timestamps look old to every other client.
PointFaults client_jumps(const Point& point, const Profile& profile, const Scenario& scenario) {
  if (!starts_a_phase(point, profile)) return {};
  return clock_jumps(node_names(scenario).clients, profile);
}

/// After a jump at one of its own requests, a holder may notice the loss before a rival comes by.
/// A jump just before a waiter's attempt leaves it no time for that.
PointFaults server_jumps(const Point& point, const Profile& profile, const Scenario&) {
  const bool may_stop_early = profile.type.renews || profile.reports_holds;
  const bool may_acquire = point.takes_effect && !point.is_in_hold && !point.ends_something;
  if (!starts_a_phase(point, profile) && !(may_stop_early && may_acquire)) return {};
  return clock_jumps(profile.stores, profile);
}

/// The servers' clocks run twice as fast as the holder's, first by their drift and then by its own.
PointFaults clock_drifts(const Point& point, const Profile& profile, const Scenario&) {
  if (!starts_a_phase(point, profile)) return {};
  PointFault slow =
      on_self("clock-drift", rounded_up(std::min(3 * profile.work, longest_busy_lease) + 1s));
  PointFault fast = slow;
  slow.fault.amount = -500'000'000;
  fast.fault.amount = 1'000'000'000;
  fast.fault.targets = profile.stores;
  return profile.stores.empty() ? PointFaults{slow} : PointFaults{fast, slow};
}

bool overwrites(const Point& point) {
  return point.overwrites;
}

bool interrupts_changes(const Point& point) {
  return point.follows_effect && !point.ends_something;
}

using Rank = PointRule::Rank;
const PointRule all_point_rules[] = {
    {conditions::short_pause, Rank::main, short_pauses, false, overwrites},
    {conditions::client_crash, Rank::main, crashes, true, interrupts_changes},
    {conditions::long_pause, Rank::usual, long_pauses, true},
    {conditions::connection_reset, Rank::main, resets, true},
    {conditions::client_crash, Rank::not_for_clusters, crashes_in_slow_broadcasts},
    {conditions::sql_error, Rank::not_for_clusters, sql_errors, true},
    {conditions::http_error, Rank::not_for_clusters, http_errors, true},
    {conditions::no_responders, Rank::usual, missing_responders, true},
    {conditions::disk_error.with(Stress::failed_call), Rank::not_for_clusters, disk_errors, true},
    {conditions::sigterm, Rank::for_holding_clients, deploys},
    {conditions::redis_error, Rank::not_for_clusters, redis_errors},
    {conditions::work_error, Rank::usual, work_errors},
    {conditions::timer_race, Rank::for_holding_clients, timer_races},
    {conditions::sigint, Rank::for_holding_clients, interrupts, false, nullptr, 1},
    {conditions::disconnect, Rank::for_holding_clients, disconnects},
    {conditions::server_restart.assumed_away(), Rank::not_for_clusters, restarts},
    {conditions::long_work, Rank::on_request_for_clusters, long_work, true},
    {conditions::sql_timeout, Rank::not_for_clusters, sql_timeouts},
    {conditions::partition, Rank::usual, partitions},
    {conditions::slow_holder, Rank::not_for_clusters, slow_holders, false, nullptr, 2},
    {conditions::outage.assumed_away(), Rank::not_for_clusters, outages, false, nullptr, 1},
    {conditions::server_clock.assumed_away(), Rank::not_for_clusters, server_jumps},
    {conditions::client_clock.assumed_away(), Rank::on_request_for_clusters, client_jumps},
    {conditions::clock_drift.assumed_away(), Rank::not_for_clusters, clock_drifts, false, nullptr,
     2},
    {conditions::lost_state.assumed_away(), Rank::on_request, lost_disks},
    {conditions::lost_packets, Rank::on_request, lossy_links},
};

}  // namespace

std::span<const PointRule> point_rules() {
  return all_point_rules;
}

}  // namespace lockstep::assess
