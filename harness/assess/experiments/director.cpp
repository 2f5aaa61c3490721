#include "harness/assess/experiments/director.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <ranges>

#include "backends/backend.hpp"
#include "checker/usage/peers.hpp"
#include "checker/violation.hpp"
#include "core/fault_kinds.hpp"
#include "core/point.hpp"
#include "core/scenario.hpp"
#include "harness/assess/experiments/wait_order.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/assess/status/lock_evidence.hpp"
#include "harness/assess/status/preconditions.hpp"
#include "harness/fault_director.hpp"
#include "harness/injection/aim.hpp"
#include "harness/plug_in.hpp"

namespace lockstep::assess {
namespace {

using Placement = Attempt::Placement;

/// A fault that waits for a reply may never end, and must not hold up the others.
constexpr Duration longest_overrun = 5s;
constexpr Duration grace_period = 30s;

constexpr std::size_t holds_to_see = 6;
constexpr Duration shortest_observation = 3s;
constexpr Duration usual_observation = 12s;
constexpr Duration observation_of_cluster = 8s;
constexpr Duration longest_observation = 60s;

bool has_seen_enough(const Record& record, WorldTime now) {
  const Duration elapsed = now - record.cluster.ready_at;
  if (record.beliefs.size() >= holds_to_see) {
    return now - record.beliefs.front().from >= shortest_observation;
  }
  if (!record.cluster.groups.empty()) return elapsed >= observation_of_cluster;
  return elapsed >= (record.beliefs.empty() ? longest_observation : usual_observation);
}

/// A schedule may leave the lock alone for minutes, which costs nothing while the programs sleep.
bool has_seen_turns(const Trial& trial, const Record& record, WorldTime now,
                    std::size_t visits_since_hold) {
  constexpr Duration longest_schedule = 16min;
  constexpr std::size_t most_visits_of_sleepers = 12;
  const std::vector<Belief>& holds = record.beliefs;
  if (holds.empty() || std::ssize(holds) > trial.scenario.clients + 1) return true;
  const bool is_held = std::ranges::count(holds, never, &Belief::to) > 0;
  const bool are_asleep = !is_held && visits_since_hold <= most_visits_of_sleepers;
  return now - holds.back().from >= (are_asleep ? longest_schedule : longest_observation);
}

std::string_view server_of_point(std::string_view point) {
  const std::string_view request = request_of_point(point);
  return request.substr(request.rfind(' ') + 1);
}

/// Whether a client still holds a lock that another one has got since then.
bool has_overtaken_holder(const Record& record, WorldTime since) {
  std::set<std::string_view> taken;
  for (const Belief& hold : std::views::reverse(record.beliefs)) {
    if (hold.to == never && taken.contains(hold.lock)) return true;
    if (hold.from >= since) taken.insert(hold.lock);
  }
  return false;
}

/// What a director has seen and done in one attempt at a run.
struct DirectorState {
 protected:
  std::optional<std::size_t> awaited_;  // the attempt whose setup was injected
  const PointFault* newest_ = nullptr;
  const Fault* second_ = nullptr;  // of `newest_`, until it is injected
  std::string target_;
  WorldTime idle_until_{};
  WorldTime first_visit_ = never;
  WorldTime injected_at_{};
  WorldTime delivered_at_{};
  WorldTime latest_end_{};
  WorldTime gave_up_at_{};
  bool has_made_last_ = false;
  std::size_t holds_seen_ = 0;
  std::size_t visits_since_hold_ = 0;  // of all clients, outside holds
  std::map<std::string, std::map<std::string, std::uint32_t>> positions_;  // by client and point
};

class Director final : public FaultDirector, private DirectorState {
 public:
  Director(const Trial& trial, TrialRun& run)
      : trial_(trial),
        run_(run),
        is_open_(trial.attempts.size(), true),
        order_(trial.attempt_points) {}

  std::vector<Fault> faults_at(const std::string& point, const std::string& client,
                               std::uint32_t occurrence, const Record& record,
                               WorldTime now) override {
    note_visit(point, client, record, now);
    if (second_ != nullptr && client == target_ && is_due_for_second(point, record, now)) {
      const std::size_t attempt = run_.attempts_of_faults.back();
      return {noted(*std::exchange(second_, nullptr), attempt, now)};
    }
    if (awaited_ && trial_.attempts[*awaited_].main.fault.when.step == point) {
      return inject(*awaited_, false, client, now);
    }
    const bool is_calm = !awaited_ && !has_made_last_ && now >= calm_at(record, now);
    const bool awaits_exact = has_open(Placement::exact);
    for (std::size_t i = 0; i < is_open_.size(); ++i) {
      const Attempt& attempt = trial_.attempts[i];
      const PointFault& first = attempt.setup ? *attempt.setup : attempt.main;
      const Trigger& when = first.fault.when;
      if (!is_open_[i] || !is_at_its_place(first, point, client, record, now)) continue;
      const bool is_due = attempt.placement == Placement::exact
                              ? when.occurrence == occurrence
                              : is_calm && !awaits_exact && now >= attempt.not_before;
      if (!is_due) continue;
      std::vector<Fault> faults = inject(i, attempt.setup.has_value(), client, now);
      if (first.victim == Victim::other_peers) std::erase(faults.back().targets, client);
      if (is_waiter(first.victim))
        faults.back().targets = {order_.waiter_in(first.victim, record, now)};
      return faults;
    }
    return {};
  }

  void start_over() override {
    DirectorState::operator=({});
    is_open_.assign(is_open_.size(), true);
    run_.was_made.assign(is_open_.size(), false);
    run_.attempts_of_faults.clear();
    order_ = WaitOrder(trial_.attempt_points);
  }

  WorldTime idle_until() const override { return idle_until_; }

  bool ends_at_grant() const override { return newest_ != nullptr && newest_->ends_at_grant; }

  bool is_done(const Record& record, WorldTime now) override {
    if (trial_.awaits_turns && !has_seen_turns(trial_, record, now, visits_since_hold_))
      return false;
    if (trial_.ends_when_seen) return has_seen_enough(record, now);
    if (trial_.is_probe && trial_.scenario.faults.empty() && trial_.attempts.empty())
      return has_outlasted_start(record, now);
    if (has_made_last_) return now >= end_of_newest(record, now);
    const WorldTime calm = calm_at(record, now);
    if (awaited_ && now > calm + trial_.pacing.patience) {
      awaited_.reset();
      gave_up_at_ = now;
    }
    const WorldTime least_end = record.cluster.ready_at + trial_.scenario.duration;
    if (now < least_end || now < calm + trial_.pacing.tail || awaited_) return false;
    for (std::size_t i = 0; i < is_open_.size(); ++i) {
      const WorldTime since =
          std::max({calm, least_end, gave_up_at_, trial_.attempts[i].not_before});
      if (is_open_[i] && now <= since + trial_.pacing.patience) return false;
    }
    return true;
  }

 private:
  static bool is_waiter(Victim victim) {
    return victim == Victim::first_waiter || victim == Victim::middle_waiter;
  }

  void note_visit(const std::string& point, const std::string& client, const Record& record,
                  WorldTime now) {
    first_visit_ = std::min(first_visit_, now);
    // A client is at a point when it reports a hold.
    if (std::exchange(holds_seen_, record.beliefs.size()) != record.beliefs.size())
      positions_[client].clear();
    const bool is_free = !record.beliefs.empty() && record.beliefs.back().to != never;
    visits_since_hold_ = is_free ? visits_since_hold_ + 1 : 0;
    ++positions_[client][point];
    if (!trial_.attempt_points.empty()) order_.on_visit(point, client, record, now);
  }

  bool is_at_its_place(const PointFault& one, const std::string& point, const std::string& client,
                       const Record& record, WorldTime now) {
    if (is_waiter(one.victim)) return !order_.waiter_in(one.victim, record, now).empty();
    // A client is at a point when it reports a hold.
    const bool has_its_lock =
        one.lock.empty() ||
        (!record.beliefs.empty() && lock_family_of(record.beliefs.back().lock) == one.lock);
    return one.fault.when.step == point && has_its_lock &&
           (one.position == 0 || positions_[client][point] == one.position);
  }

  /// A server may need longer to start than the whole duration, which would leave no time for
  /// faults.
  bool has_outlasted_start(const Record& record, WorldTime now) const {
    const Duration duration = trial_.scenario.duration;
    const WorldTime begin = record.cluster.ready_at;
    const bool awaits_start = first_visit_ == never && record.cluster.groups.empty();
    if (awaits_start) return now >= begin + std::max(duration, longest_observation);
    const bool started_late = first_visit_ != never && first_visit_ > begin + duration / 2;
    // Such a start costs more than the work after it, and a longer run shows which points recur.
    return now >=
           (started_late ? first_visit_ + std::max(duration, usual_observation) : begin + duration);
  }

  bool has_open(Placement placement) const {
    for (std::size_t i = 0; i < is_open_.size(); ++i) {
      if (is_open_[i] && trial_.attempts[i].placement == placement) return true;
    }
    return false;
  }

  /// A statement that fails has no effect, so only its repetition may fail too, and no cleanup.
  bool is_due_for_second(const std::string& point, const Record& record, WorldTime now) const {
    if (record.faults.empty() || record.faults.back().from < injected_at_ ||
        record.faults.back().to > now || now >= calm_at(record, now))
      return false;
    const std::string& step = (second_->when.step.empty() ? newest_->fault : *second_).when.step;
    return newest_->fault.kind == FaultKindId::sql_error
               ? request_of_point(point) == request_of_point(step)
               : server_of_point(point) == server_of_point(step);
  }

  std::vector<Fault> inject(std::size_t index, bool is_setup, const std::string& client,
                            WorldTime now) {
    const Attempt& attempt = trial_.attempts[index];
    is_open_[index] = false;
    run_.was_made[index] = !is_setup;
    awaited_ = is_setup ? std::optional(index) : std::nullopt;
    has_made_last_ = attempt.placement == Placement::last;
    const PointFault& chosen = is_setup && attempt.setup ? *attempt.setup : attempt.main;
    newest_ = &chosen;
    second_ = chosen.second ? &*chosen.second : nullptr;
    target_ = client;
    std::vector<Fault> faults;
    if (chosen.holds_client > 0s)
      faults.push_back(noted(aim::fault_of("pause", {"self"}, chosen.holds_client), index, now));
    faults.push_back(noted(chosen.fault, index, now));
    return faults;
  }

  Fault noted(Fault fault, std::size_t attempt, WorldTime now) {
    run_.attempts_of_faults.push_back(attempt);
    if (fault.detail == all_idle_detail) idle_until_ = now + Duration(fault.amount);
    injected_at_ = now;
    if (fault.kind == FaultKindId::message_delay)
      delivered_at_ = now + fault.lasts + Duration(fault.amount);
    const bool is_signal = fault.kind == FaultKindId::sigterm || fault.kind == FaultKindId::sigint;
    latest_end_ =
        std::max(latest_end_, now + fault.lasts + (is_signal ? grace_period : longest_overrun));
    return fault;
  }

  WorldTime end_of_newest(const Record& record, WorldTime now) const {
    WorldTime end = std::max(delivered_at_, injected_at_ + 1ms);
    for (const FaultSpan& span : record.faults) {
      end = std::max(end, span.to != never ? span.to : std::min(now + 1ms, latest_end_));
    }
    return end;
  }

  WorldTime calm_at(const Record& record, WorldTime now) const {
    if (newest_ == nullptr) return {};
    const Pacing& pacing = trial_.pacing;
    const bool awaits_holder =
        pacing.time_to_notice > 0s && has_overtaken_holder(record, injected_at_);
    return end_of_newest(record, now) + pacing.gap + (awaits_holder ? pacing.time_to_notice : 0s);
  }

  const Trial& trial_;
  TrialRun& run_;
  std::vector<bool> is_open_;
  WaitOrder order_;
};

}  // namespace

TrialRun run_trial(const Trial& trial, const Bounds& bounds) {
  TrialRun made{.outcome = {}, .was_made = std::vector<bool>(trial.attempts.size())};
  if (find_backend(trial.scenario.lock)->guests == nullptr) {
    made.outcome = run_by_origin(trial.scenario, bounds);
    return made;
  }
  Director director(trial, made);
  const bool has_director = trial.is_probe || !trial.attempts.empty();
  const RunOptions options{.event_limit = bounds.events,
                           .director = has_director ? &director : nullptr};
  made.outcome = run(trial.scenario, options);
  if (trial.added_clients > 0 && has_peers(made.outcome.record)) {
    Trial fixed_group = trial;
    fixed_group.scenario.clients -= std::exchange(fixed_group.added_clients, 0);
    return run_trial(fixed_group, bounds);
  }
  made.could_fail = preconditions_met(trial, made);
  return made;
}

directed::FreshRuns fresh_runs(const Bounds& bounds) {
  // It lets a team, or a test of Lockstep, rule out that undoing the data changes a result.
  const bool undoes_data = std::getenv("LOCKSTEP_FRESH_RUNS") == nullptr;
  return directed::FreshRuns(
      [&bounds](const Scenario& one) { return run_trial({.scenario = one}, bounds).outcome; },
      undoes_data ? std::optional(bounds.events) : std::nullopt);
}

Outcome run_traced(const Scenario& scenario, const Bounds& bounds) {
  if (needs_plug_in(scenario)) return watched_run(scenario, {.trace = true}, bounds);
  return run(scenario, {.trace = true, .event_limit = bounds.events});
}

}  // namespace lockstep::assess
