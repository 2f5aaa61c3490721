#include "harness/assess/plan/role_trials.hpp"

#include <algorithm>
#include <utility>

#include "checker/usage/lock_use.hpp"
#include "harness/assess/experiments/wait_order.hpp"
#include "harness/injection/aim.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

/// The first visit finds fresh state, and later ones a queue that has gone round.
constexpr std::size_t crashes_per_role = 2;

std::set<std::string> attempt_points_in(const Record& record) {
  const EventLog& log = *record.events;
  const LockUses uses = learn_lock_uses(record, log);
  std::set<std::string> points;
  for (const PointVisit& visit : log.visits) {
    if (visit.event && lock_attempted_by(log.events[*visit.event], uses) != nullptr)
      points.insert(visit.point);
  }
  return points;
}

/// Whether the role is filled depends on timing, so a pass does not need this trial.
Trial trial_of_role(const Outcome& observed, const Profile& profile, const PointFault& crash) {
  const Duration turn = std::min(profile.work, profile.type.lease) + 1s;
  const Duration recovery = std::min<Duration>(profile.type.lease, 1min) + profile.expiry_delay;
  return {.scenario = observed.scenario,
          .conditions = {conditions::client_crash},
          .attempts = std::vector(crashes_per_role, Attempt{crash, conditions::client_crash}),
          .pacing = {.gap = recovery + turn, .patience = 2 * turn},
          .is_optional = true};
}

/// Crashes the waiter that has this role, if a run without faults had one.
std::vector<Trial> trials_of_waiter(Victim role, const Outcome& observed, const Profile& profile) {
  const Record& record = observed.record;
  if (!profile.reports_holds || !record.events) return {};
  std::set<std::string> points = attempt_points_in(record);
  WaitOrder order(points);
  const bool is_filled = std::ranges::any_of(record.events->visits, [&](const PointVisit& visit) {
    order.on_visit(visit.point, visit.client, record, visit.at);
    return !order.waiter_in(role, record, visit.at).empty();
  });
  if (!is_filled) return {};
  Trial trial = trial_of_role(observed, profile,
                              {.fault = aim::fault_of("crash", {}, 500ms), .victim = role});
  trial.attempt_points = std::move(points);
  return {trial};
}

/// Pauses an attempt that begins during one hold until the next hold has begun. Clients that try
/// only now and then never come at those times, so two of them are restarted to do so.
std::vector<Trial> trials_of_late_rival(const Outcome& observed, const Profile& profile) {
  constexpr std::size_t most_points = 3;
  const Record& record = observed.record;
  std::vector<std::string> others = node_names(observed.scenario).clients;
  if (!profile.reports_holds || !record.events || !profile.peers.empty() || others.size() < 3 ||
      !record.cluster.groups.empty() || record.beliefs.front().end != BeliefEnd::released)
    return {};
  const Belief& hold = record.beliefs.front();
  const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
  std::erase(others, holder);
  const Duration pause = profile.type.tolerated_delay;
  const WorldTime crash = hold.from + 10ms;
  const auto restart_at = [&](const std::string& client, WorldTime start) {
    return Fault{"crash", {client}, {.at = crash}, std::max<Duration>(start - crash, 1ms)};
  };
  // A new process takes the way of the first holder, until it is refused.
  const std::vector<PointVisit>& visits = record.events->visits;
  const std::set<std::string> attempt_points = attempt_points_in(record);
  std::vector<Trial> trials;
  bool has_begun = false;
  for (const PointVisit& visit : visits) {
    if (visit.at > hold.from || trials.size() == most_points) break;
    if (visit.client != holder || !attempt_points.contains(visit.point) ||
        !std::exchange(has_begun, true))
      continue;
    const auto earlier = std::ranges::count_if(visits, [&](const PointVisit& one) {
      return one.client == others[0] && one.point == visit.point && one.at < crash;
    });
    const Trigger when{{}, visit.point, others[0], static_cast<std::uint32_t>(earlier + 1)};
    Trial& trial =
        trials.emplace_back(Trial{.scenario = observed.scenario,
                                  .conditions = {conditions::short_pause, conditions::client_crash},
                                  .reports_risks = false,
                                  .is_optional = true});
    trial.scenario.faults = {restart_at(others[0], hold.to - pause / 2),
                             restart_at(others[1], hold.to + pause / 8),
                             {"pause", {"self"}, when, pause}};
    trial.scenario.duration =
        std::chrono::ceil<std::chrono::seconds>(hold.to.time_since_epoch() + 2 * pause);
  }
  return trials;
}

/// Restarts the holder's peers during its hold, so that they forget what they have not stored.
std::vector<Trial> trials_of_voters(const Outcome& observed, const Profile& profile) {
  constexpr std::size_t most_targets = 16;
  const Record& record = observed.record;
  if (!profile.reports_holds || !record.events) return {};
  const auto hold =
      std::ranges::find(record.events->visits, PointVisit::Kind::hold, &PointVisit::kind);
  if (hold == record.events->visits.end()) return {};
  const ServerGroup* const group = record.cluster.group_of(hold->client);
  std::vector<std::string> peers = group != nullptr ? group->nodes : profile.peers;
  if (peers.size() < 2 || peers.size() > most_targets) return {};
  PointFault restart{.fault = aim::fault_of("crash", std::move(peers), 100ms),
                     .victim = Victim::other_peers};
  restart.fault.when.step = hold->point;
  return {trial_of_role(observed, profile, restart)};
}

}  // namespace

std::vector<Trial> role_trials(const Outcome& observed, const Outcome& crowded,
                               const Profile& profile) {
  std::vector<Trial> trials = trials_of_voters(observed, profile);
  const auto end = std::back_inserter(trials);
  std::ranges::move(trials_of_late_rival(observed, profile), end);
  std::ranges::move(trials_of_waiter(Victim::first_waiter, observed, profile), end);
  std::ranges::move(trials_of_waiter(Victim::middle_waiter, crowded, profile), end);
  return trials;
}

}  // namespace lockstep::assess
