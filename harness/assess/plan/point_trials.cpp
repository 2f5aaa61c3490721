#include "harness/assess/plan/point_trials.hpp"

#include <algorithm>

#include "core/interruptions.hpp"
#include "core/scenario.hpp"
#include "harness/injection/aim.hpp"
#include "harness/injection/cluster_faults.hpp"
#include "harness/run.hpp"

namespace lockstep::assess {
namespace {

using Placement = Attempt::Placement;

/// More would save little time, and a run that fails would take longer to shrink.
constexpr std::size_t attempts_per_run = 16;
constexpr Duration longest_wait_for_lease = 65s;

Attempt attempt_at(const Point& point, PointFault fault, Condition condition,
                   const Profile& profile) {
  fault.fault.when = {.step = point.name};
  Attempt attempt{.main = std::move(fault), .condition = condition, .rivalry = point.rivalry};
  const Fault& main = attempt.main.fault;
  const Duration length =
      main.kind == FaultKindId::message_delay ? Duration(main.amount) : main.lasts;
  const bool holds_client_up = fault_type(condition.id).stress == Stress::delay;
  if (point.rivalry.is_about_reported_hold && holds_client_up && length > profile.type.lease)
    attempt.rivalry.lease = profile.type.lease;
  return attempt;
}

bool takes_too_long(const PointFault& one, const Profile& profile) {
  const Fault& fault = one.fault;
  const Duration length =
      fault.kind == FaultKindId::message_delay ? Duration(fault.amount) : fault.lasts;
  return profile.type.lease > longest_tested_lease && length > profile.type.lease / 2 &&
         fault.detail != all_idle_detail;
}

/// Makes the fault, or the time after it, last until a rival has come by.
void prolong(Attempt& attempt, Pacing& pacing) {
  const Duration time =
      std::chrono::ceil<std::chrono::milliseconds>(attempt.rivalry.period * 5 / 4 + 200ms) +
      attempt.rivalry.lease;
  PointFault& main = attempt.main;
  attempt.was_prolonged = true;
  if (main.holds_client > 0s) {
    main.holds_client += time + 3s;  // A rival may wait before it connects again.
  } else if (fault_type(attempt.condition.id).precondition != Precondition::rival_meanwhile) {
    pacing.tail = std::max(pacing.tail, 2 * time);
  } else if (main.fault.kind == FaultKindId::message_delay) {
    main.fault.amount = std::max(main.fault.amount, time.count());
  } else {
    main.fault.lasts = std::max(main.fault.lasts, time);
  }
}

/// A pause at a read of the start only makes a replica start later.
bool deserves_own_run(const Point& point, const Observation& seen, bool has_recurring_points) {
  const bool is_handshake =
      point.kind == PointVisit::Kind::request && point.protocol == Protocol::unknown;
  if (has_recurring_points && is_handshake) return false;
  const bool recurs_later =
      point.opens_connection && std::ranges::any_of(seen.points, [&](const Point& other) {
        return other.recurs && other.request == point.request;
      });
  return !recurs_later && (point.changes || point.follows_effect || point.is_in_hold);
}

Pacing pacing_of(const Observation& seen, const Profile& profile, const PointRule& rule) {
  Duration longest_gap{};
  for (const Point& point : seen.points) {
    if (point.recurs) longest_gap = std::max(longest_gap, point.longest_gap);
  }
  const bool is_pause = rule.condition.covers(conditions::short_pause);
  const Duration lease = profile.has_holds ? profile.type.lease * 11 / 10 : 0s;
  const Duration work = std::min(profile.work, profile.type.lease);
  const bool renews = profile.type.renews && profile.reports_holds;
  // Clients that have backed off during an outage come back late.
  const Duration backoff = rule.condition.covers(conditions::outage) ? (renews ? 20s : 2s) : 0s;
  return {is_pause ? work + 200ms : work + 1s + backoff,
          2 * longest_gap + 2s + std::min(lease, longest_wait_for_lease),
          profile.has_holds && !profile.reports_holds && !is_pause
              ? std::max<Duration>(std::min<Duration>(3 * longest_gap, 6s), longest_gap)
              : 0s,
          renews ? 2 * std::min(lease, longest_tested_lease) : 0s};
}

bool needs_rival(const PointRule& rule) {
  return fault_type(rule.condition.id).precondition != Precondition::call_met_it;
}

struct Attempts {
  std::vector<Attempt> anywhere;
  std::vector<Attempt> exact;
  std::vector<Attempt> last;
  std::uint64_t skipped = 0;
};

void add_exact(const Point& point, const std::vector<PointFault>& faults, const PointRule& rule,
               const Profile& profile, std::size_t clients, std::vector<Attempt>& exact) {
  const bool is_pause = rule.condition.covers(conditions::short_pause);
  // The last visit is where a quota or a stock runs out, unless each replica came by just once.
  const bool tries_last = is_pause && point.changes && point.visits > clients;
  for (const PointFault& fault : faults) {
    if (is_pause && &fault != &faults.front() && !fault.ends_at_grant) continue;
    exact.push_back(attempt_at(point, fault, rule.condition, profile));
    exact.back().placement = Placement::exact;
    exact.back().not_before = point.last;
    // A leader holds only once, and its lock is untested unless a rival meets these faults.
    exact.back().is_required = point.kind == PointVisit::Kind::hold && &fault == &faults.front() &&
                               (rule.condition.covers(conditions::long_pause) ||
                                rule.condition.id == FaultId::client_crash);
    exact.back().waits_for_rival =
        &fault == &faults.front() && point.is_in_hold && needs_rival(rule);
    if (!tries_last || &fault != &faults.front()) continue;
    exact.push_back(exact.back());
    exact.back().main.fault.when.occurrence = point.visits;
  }
}

/// A rare branch has its own handling of a fault, which no recurring point tests.
bool is_on_rare_branch(const Point& point, const Observation& seen, const Profile& profile) {
  constexpr Duration time_of_start = 1500ms;
  const bool is_usual_request = std::ranges::any_of(seen.points, [&](const Point& other) {
    return other.recurs && other.request == point.request;
  });
  return !is_usual_request &&
         (point.is_in_hold || point.first > profile.all_started + time_of_start);
}

/// Applies PointRule::most_points, but never to the first point of a lock.
class PointLimit {
 public:
  explicit PointLimit(std::size_t most) : left_(most) {}

  bool admits(const Point& point) {
    if (left_ == 0 && std::ranges::includes(locks_, point.locks)) return false;
    left_ -= std::min<std::size_t>(left_, 1);
    locks_.insert(point.locks.begin(), point.locks.end());
    return true;
  }

 private:
  std::size_t left_;
  std::set<std::string> locks_;
};

Attempts attempts_for(const PointRule& rule, const Observation& seen, const Profile& profile,
                      bool has_recurring_points) {
  const std::size_t clients = node_names(seen.scenario).clients.size();
  const bool only_answers = std::ranges::all_of(
      seen.points, [](const Point& point) { return point.kind == PointVisit::Kind::answer; });
  Attempts attempts;
  PointLimit limit(rule.most_points);
  for (const Point& point : seen.points) {
    if (point.is_tested_elsewhere) continue;
    // The state after an answer is that after the request before it.
    if (point.kind == PointVisit::Kind::answer && !only_answers) continue;
    if (!point.recurs && !deserves_own_run(point, seen, has_recurring_points)) continue;
    std::vector<PointFault> faults = rule.faults_at(point, profile, seen.scenario);
    attempts.skipped +=
        std::erase_if(faults, [&](const PointFault& one) { return takes_too_long(one, profile); });
    if (faults.empty()) continue;
    const bool is_due = point.recurs || rule.rank == PointRule::Rank::main ||
                        !has_recurring_points || point.kind == PointVisit::Kind::hold ||
                        (rule.reveals_points && is_on_rare_branch(point, seen, profile));
    // Nobody completes a crashed client's broadcast, so each position leaves another lasting state.
    const bool is_covered =
        point.is_mirrored && !(point.recurs && rule.condition.id == FaultId::client_crash);
    if (!is_due || is_covered || !limit.admits(point)) {
      attempts.skipped += faults.size();
      continue;
    }
    if (!point.recurs) {
      add_exact(point, faults, rule, profile, clients, attempts.exact);
      continue;
    }
    for (const PointFault& fault : faults) {
      attempts.anywhere.push_back(attempt_at(point, fault, rule.condition, profile));
      // The others are variants of the first. Some statements cannot be made to fail.
      attempts.anywhere.back().is_required = &fault == &faults.front() && needs_rival(rule);
      // The first visit finds empty caches and no rival. What else it finds makes other points.
      attempts.anywhere.back().not_before =
          std::clamp(profile.all_started, point.second, point.last);
    }
    if (!profile.has_invariants || rule.is_tried_last == nullptr || !rule.is_tried_last(point))
      continue;
    // A load that ends with the faults has no bursts, and may never reach this point.
    if (seen.scenario.programs.traffic == TrafficPattern::bursts) {
      ++attempts.skipped;
      continue;
    }
    Attempt& last =
        attempts.last.emplace_back(attempt_at(point, faults.front(), rule.condition, profile));
    last.placement = Placement::last;
    last.not_before = point.last;
    if (last.main.fault.kind == FaultKindId::crash) last.main.fault.lasts = 1ms;
  }
  return attempts;
}

/// A model has no director, and its steps need none.
Trial with_fault_in_scenario(Trial trial) {
  const Fault& fault = trial.attempts.front().main.fault;
  trial.scenario.faults = {fault};
  trial.scenario.duration += fault.lasts;
  trial.attempts.clear();
  return trial;
}

std::vector<Trial> packed(Attempts attempts, const Trial& empty) {
  std::vector<Trial> trials;
  for (Attempt& attempt : attempts.exact) {
    trials.push_back(empty);
    trials.back().attempts.push_back(std::move(attempt));
  }
  const std::size_t runs = (attempts.anywhere.size() + attempts_per_run - 1) / attempts_per_run;
  trials.resize(std::max(trials.size(), runs), empty);
  for (std::size_t i = 0; i < attempts.anywhere.size(); ++i) {
    trials[i % runs].attempts.push_back(std::move(attempts.anywhere[i]));
  }
  // Startup points would each lead to the same error paths.
  for (std::size_t i = runs; runs > 0 && i < trials.size(); ++i) trials[i].seeks_new_points = false;
  for (Attempt& attempt : attempts.last) {
    Trial& trial = trials.emplace_back(empty);
    trial.attempts.push_back(std::move(attempt));
    trial.seeks_new_points = false;
    trial.scenario.programs.traffic = TrafficPattern::ending;
  }
  return trials;
}

bool is_planned(const PointRule& rule, bool is_cluster, bool has_holding_clients,
                const FaultSelection& selection) {
  const bool is_requested = selection.risks.contains(rule.condition.id);
  switch (rule.rank) {
    case PointRule::Rank::for_holding_clients:
      return !is_cluster || is_requested || has_holding_clients;
    case PointRule::Rank::on_request_for_clusters: return !is_cluster || is_requested;
    case PointRule::Rank::not_for_clusters: return !is_cluster;
    case PointRule::Rank::on_request: return !is_cluster && is_requested;
    default: return true;
  }
}

std::vector<Attempt> attempts_at_lock(const std::string& name, const LockEvidence& lock,
                                      const PointRule& rule, const Profile& profile) {
  const LockSighting& sighting = *lock.sighting;
  const Point point{.name = sighting.point,
                    .kind = PointVisit::Kind::hold,
                    .follows_effect = true,
                    .is_in_hold = true,
                    .rivalry = {.data = lock.rival_data,
                                .period = lock.period,
                                .is_about_reported_hold = true,
                                .locks = lock.rival_locks}};
  std::vector<Attempt> attempts;
  for (PointFault& fault : rule.faults_at(point, profile, sighting.scenario)) {
    if (takes_too_long(fault, profile)) continue;
    fault.lock = name;
    Attempt attempt = attempt_at(point, fault, rule.condition, profile);
    if (node_names(sighting.scenario).clients.size() < 2) attempt.rivalry = {};
    attempt.not_before = sighting.at;
    // A rival may be waiting even if it has never got the lock.
    attempt.waits_for_rival = attempts.empty() && needs_rival(rule);
    // The jobs may run out, and a lock that is taken once may never be wanted again.
    attempt.is_required = attempt.waits_for_rival && lock.is_shared && lock.period > 0s &&
                          name.find('?') == std::string::npos;
    attempts.push_back(std::move(attempt));
  }
  return attempts;
}

Trial retry_of(const Trial& trial, std::vector<Attempt> attempts) {
  Trial retry = trial;
  retry.attempts = std::move(attempts);
  retry.is_retry = true;
  return retry;
}

/// A short run that repeats the faults which have led to the attempt's point.
Trial along_known_way(Trial trial, Attempt attempt) {
  attempt.setup.reset();
  attempt.placement = Placement::exact;
  attempt.not_before = attempt.main.fault.when.at;
  trial.scenario.faults = attempt.known_way;
  trial.attempts = {std::move(attempt)};
  return trial;
}

const FaultSpan* latest_fault_before(WorldTime time, const Record& record) {
  const auto span = std::find_if(record.faults.rbegin(), record.faults.rend(),
                                 [&](const FaultSpan& one) { return one.from < time; });
  return span == record.faults.rend() ? nullptr : &*span;
}

/// An attempt that came before a visit of the point, and that one run can make many times.
const Attempt* recurring_way_to(const Point& point, const Trial& trial, const TrialRun& run) {
  const Record& record = run.outcome.record;
  for (const PointVisit& visit : record.events->visits) {
    if (visit.point != point.name || visit.at > record.healed_at) continue;
    const FaultSpan* const cause = latest_fault_before(visit.at, record);
    if (cause == nullptr) continue;
    const Attempt& earlier = trial.attempts.at(run.attempts_of_faults.at(cause->fault));
    if (earlier.placement == Placement::anywhere) return &earlier;
  }
  return nullptr;
}

/// The attempts with a setup share a run.
std::vector<Trial> packed_by_way(std::vector<Attempt> attempts, Trial shared) {
  std::vector<Trial> trials;
  shared.attempts.clear();
  shared.skipped_attempts = 0;
  shared.seeks_new_points = shared.is_retry = false;
  for (Attempt& attempt : attempts) {
    if (attempt.setup) {
      shared.attempts.push_back(std::move(attempt));
    } else {
      trials.push_back(along_known_way(shared, std::move(attempt)));
    }
  }
  if (!shared.attempts.empty()) trials.insert(trials.begin(), std::move(shared));
  return trials;
}

}  // namespace

Trial trial_without_attempts(const Observation& seen, const Profile& profile,
                             const PointRule& rule) {
  const bool is_cluster = !server_groups_of(seen.scenario).empty();
  const bool loses_state =
      profile.type.has_simulated_service && rule.condition.covers(conditions::server_restart);
  Trial empty{.scenario = seen.scenario,
              .conditions = {loses_state ? conditions::lost_state.assumed_away() : rule.condition},
              // Whatever a lease allows under these faults, a pause or a reset shows more simply.
              .reports_risks = !interrupts_work(name_of(rule.condition.id)),
              .pacing = pacing_of(seen, profile, rule),
              .seeks_new_points = rule.reveals_points && !is_cluster};
  // Only an invariant can depend on how long the programs run.
  if (profile.has_holds && !profile.has_invariants && !is_cluster) {
    const Duration needed = profile.first_hold.time_since_epoch() + 2 * profile.work + 1s;
    empty.scenario.duration = std::min<Duration>(empty.scenario.duration,
                                                 std::chrono::ceil<std::chrono::seconds>(needed));
  }
  return empty;
}

std::vector<std::vector<Trial>> point_trials(const Observation& seen, const Profile& profile,
                                             bool has_recurring_points,
                                             const FaultSelection& selection,
                                             std::uint64_t& skipped) {
  const bool is_cluster = !server_groups_of(seen.scenario).empty();
  const bool has_holding_clients =
      is_cluster && profile.has_holds && cluster_facts_of(seen.scenario).has_separate_clients();
  std::vector<std::vector<Trial>> lists;
  for (const PointRule& rule : point_rules()) {
    if (!is_planned(rule, is_cluster, has_holding_clients, selection)) continue;
    const Trial empty = trial_without_attempts(seen, profile, rule);
    PointRule used = rule;
    used.condition = empty.conditions.front();
    Attempts attempts = attempts_for(used, seen, profile, has_recurring_points);
    if (selection.has(used.condition)) skipped += attempts.skipped;
    std::vector<Trial> trials = packed(std::move(attempts), empty);
    if (!profile.type.is_program)
      std::ranges::transform(trials, trials.begin(), with_fault_in_scenario);
    lists.push_back(std::move(trials));
  }
  return lists;
}

std::vector<Trial> lock_trials(const std::map<std::string, LockEvidence>& locks,
                               const Observation& seen, const Profile& profile,
                               const FaultSelection& selection) {
  std::vector<Trial> trials;
  for (PointRule rule : point_rules()) {
    if (!is_planned(rule, false, true, selection)) continue;
    Trial empty = trial_without_attempts(seen, profile, rule);
    empty.seeks_new_points = false;
    rule.condition = empty.conditions.front();
    for (const auto& [name, lock] : locks) {
      Trial own = empty;
      own.scenario = lock.sighting->scenario;
      own.scenario.duration = empty.scenario.duration;
      own.pacing.patience = std::max(own.pacing.patience, 2 * lock.period);
      for (Attempt& attempt : attempts_at_lock(name, lock, rule, profile)) {
        // A hold that does not recur can get only one fault in a run.
        const bool fits = !trials.empty() && lock.period > 0s &&
                          trials.back().conditions.front().covers(rule.condition) &&
                          trials.back().scenario == own.scenario &&
                          trials.back().attempts.size() < attempts_per_run;
        Trial& trial = fits ? trials.back() : trials.emplace_back(own);
        trial.pacing.patience = std::max(trial.pacing.patience, own.pacing.patience);
        trial.attempts.push_back(std::move(attempt));
      }
    }
  }
  return trials;
}

std::vector<Trial> retries_of(const Trial& trial, const TrialRun& run, bool is_conclusive) {
  std::vector<Trial> retries;
  if (trial.is_optional) return retries;
  if (!is_conclusive) {
    // Only the occurrence of an exact attempt depends on the seed.
    const bool needs_seed = std::ranges::any_of(trial.attempts, [](const Attempt& attempt) {
      return attempt.placement != Placement::anywhere || attempt.setup;
    });
    if (trial.attempts.size() > 1) {
      const auto middle = trial.attempts.begin() + std::ssize(trial.attempts) / 2;
      if (trial.has_other_seed) return {};
      retries = {retry_of(trial, {trial.attempts.begin(), middle}),
                 retry_of(trial, {middle, trial.attempts.end()})};
    } else if (trial.attempts.size() == 1 && !needs_seed && !trial.has_other_seed) {
      retries = {retry_of(trial, trial.attempts)};
      ++retries.back().scenario.seed;
    }
    for (Trial& retry : retries) retry.has_other_seed = true;
    return retries;
  }
  std::vector<Attempt> left;
  Pacing pacing = trial.pacing;
  for (std::size_t i = 0; i < trial.attempts.size(); ++i) {
    Attempt attempt = trial.attempts[i];
    if (run.was_made[i]) {
      const bool deserves_retry =
          attempt.is_required || (attempt.waits_for_rival && !attempt.was_prolonged);
      if (run.could_fail[i] || !deserves_retry) continue;
      // Earlier attempts may have used up the rivals' work.
      if (attempt.was_prolonged && run.attempts_of_faults.front() == i) continue;
      if (!attempt.was_prolonged) prolong(attempt, pacing);
      left.push_back(std::move(attempt));
      continue;
    }
    const bool was_set_up = std::ranges::count(run.attempts_of_faults, i) > 0;
    if (!attempt.setup || (!was_set_up && !run.attempts_of_faults.empty())) {
      left.push_back(std::move(attempt));
      continue;
    }
    retries.push_back(along_known_way(retry_of(trial, {}), std::move(attempt)));
  }
  // The first attempt of a run sees the points of the run without faults, so each retry makes
  // progress.
  if (!left.empty() && (left.size() < trial.attempts.size() || !run.attempts_of_faults.empty())) {
    retries.emplace_back(retry_of(trial, std::move(left))).pacing = pacing;
  }
  for (Trial& retry : retries) retry.seeks_new_points = false;
  return retries;
}

std::vector<Trial> trials_at_new_points(const Trial& trial, const TrialRun& run,
                                        const std::set<std::string>& usual,
                                        const Profile& profile) {
  const Record& record = run.outcome.record;
  const std::vector<Fault>& faults = run.outcome.scenario.faults;
  std::vector<Attempt> attempts;
  std::set<std::string> requests;
  for (const Point& point : points_of(record)) {
    const FaultSpan* const cause = latest_fault_before(point.first, record);
    if (usual.contains(point.name) || !point.changes || point.is_mirrored || cause == nullptr)
      continue;
    if (!requests.insert(point.request).second) continue;
    const Attempt* const earlier = recurring_way_to(point, trial, run);
    for (const PointRule& rule : point_rules()) {
      const bool fails_renewal = point.renews && profile.reports_holds &&
                                 (rule.condition.id == FaultId::redis_error ||
                                  rule.condition.id == FaultId::connection_reset);
      if (&rule - point_rules().data() >= 2 && !fails_renewal) continue;
      const std::vector<PointFault> choices = rule.faults_at(point, profile, trial.scenario);
      if (choices.empty()) continue;
      // The pause that ends at a grant is the last of its rule.
      Attempt& attempt = attempts.emplace_back(
          attempt_at(point, profile.has_holds && !fails_renewal ? choices.back() : choices.front(),
                     rule.condition, profile));
      if (earlier != nullptr) {
        attempt.setup = earlier->main;
        attempt.not_before = earlier->not_before;
      }
      attempt.known_way.assign(faults.begin(),
                               faults.begin() + static_cast<std::ptrdiff_t>(cause->fault) + 1);
      attempt.main.fault.when.at = point.first;
    }
  }
  return packed_by_way(std::move(attempts), trial);
}

}  // namespace lockstep::assess
