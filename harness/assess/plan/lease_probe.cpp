#include "harness/assess/plan/lease_probe.hpp"

#include <algorithm>
#include <map>

#include "checker/usage/holders.hpp"
#include "checker/usage/peers.hpp"
#include "core/datagram_log.hpp"
#include "harness/injection/aim.hpp"

namespace lockstep::assess {
namespace {

constexpr Duration time_to_restart = 2s;

/// In a protocol of its own, a restarted node may free the lock with any of its messages.
bool follows_restart(const Record& record) {
  if (record.beliefs.size() < 2 || !(has_peers(record) || has_datagrams(record))) return false;
  const WorldTime next = record.beliefs[1].from;
  return next >= record.healed_at && next <= record.healed_at + time_to_restart;
}

/// The moment at which the n-th hold begins. In a deployment, the reply to an acquire reaches the
/// step "granted" before the program reports its hold.
Trigger report_of_hold(const Record& record, std::uint32_t number) {
  if (record.events && record.application.is_deployment && reports_holds(record)) {
    std::map<std::string, std::uint32_t> visits;
    for (std::uint32_t holds = 0; const PointVisit& visit : record.events->visits) {
      if (visit.kind != PointVisit::Kind::hold) continue;
      const std::uint32_t occurrence = ++visits[visit.point];
      if (++holds == number) return {.step = visit.point, .occurrence = occurrence};
    }
  }
  return {.step = "granted", .occurrence = number};
}

}  // namespace

Trial crash_of_first_holder(const Outcome& observed) {
  Trial probe{
      .scenario = observed.scenario, .conditions = {conditions::client_crash}, .is_probe = true};
  Fault crash = aim::fault_of("crash", {"self"});
  const Record& record = observed.record;
  const std::vector<Belief>& holds = record.beliefs;
  const auto first = std::ranges::find(holds, false, &Belief::shared);
  const std::int64_t skipped = first == holds.end() ? 0 : first - holds.begin();
  const std::int64_t victims =
      first == holds.end() ? 1 : std::clamp<std::int64_t>(first->permits, 1, holds.end() - first);
  for (std::int64_t hold = skipped + 1; hold <= skipped + victims; ++hold) {
    crash.when = report_of_hold(record, static_cast<std::uint32_t>(hold));
    probe.scenario.faults.push_back(crash);
  }
  probe.scenario.duration = std::chrono::ceil<std::chrono::seconds>(
      (holds.empty() ? 0s
                     : holds[static_cast<std::size_t>(skipped + victims - 1)].from -
                           record.cluster.ready_at) +
      1s);
  return probe;
}

bool returned_to_crashed_holder(const Outcome& probe) {
  const Record& record = probe.record;
  if (follows_restart(record)) return true;
  if (record.beliefs.size() < 2 || probe.scenario.clients == 1) return false;
  const auto node_of = [&](const Belief& hold) {
    return record.processes.at(static_cast<std::size_t>(hold.process));
  };
  const Belief& first = record.beliefs[0];
  const Belief& next = record.beliefs[1];
  const auto is_removal_after_restart = [&](const Event& event) {
    return event.client == node_of(first) && event.sent >= record.healed_at &&
           event.sent <= next.from && std::ranges::any_of(event.accesses, [](const auto& one) {
             return one.kind == DataAccess::Kind::remove && one.has_effect;
           });
  };
  const bool has_made_way =
      record.events && std::ranges::any_of(record.events->events, is_removal_after_restart);
  return next.lock == first.lock && (node_of(next) == node_of(first) || has_made_way) &&
         next.from <= record.healed_at + time_to_restart;
}

bool add_measured_lease(const Outcome& probe, Profile& profile) {
  LockType& type = profile.type;
  const std::optional<Duration> lease = measured_lease(probe, profile.retry_interval);
  if (!lease) return false;
  type.lease = *lease;
  profile.awaits_restart = follows_restart(probe.record);
  type.lease_error = error_of_measured_lease(probe.record, *lease);
  // Rivals with a schedule come long after the lease. Its error stays, as the key may be another.
  const Duration requested =
      requested_expiry_between(probe.record, *lease - type.lease_error, *lease);
  if (requested > 0s && type.lease_error > *lease / 4) {
    type.lease_error -= *lease - requested;
    type.lease = requested;
  }
  type.lease_is_known = true;
  type.lifetime = GrantLifetime::session;
  type.renews |= profile.work > *lease;
  return true;
}

}  // namespace lockstep::assess
