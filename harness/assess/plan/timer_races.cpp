#include "harness/assess/plan/timer_races.hpp"

#include <algorithm>

#include "core/interruptions.hpp"

namespace lockstep::assess {
namespace {

constexpr std::uint32_t most_timers = 3;
constexpr std::size_t races_per_run = 16;
/// A timeout starts a little before or after its call, and not equally so in each run.
constexpr Duration jitter_of_timers = 5ms;

/// A release, or a call that is let go, has taken effect after this time.
constexpr Duration time_of_a_call = 5ms;

bool has_found_timer(const Fault& race, Duration length) {
  return length > Duration(race.amount) + timer_race::longest_search && length < race.lasts;
}

/// Whether the call that was held back asked in vain for a lock that has no lease.
bool was_refused(const FaultSpan& race, const EventLog& log) {
  return std::ranges::any_of(log.events, [&](const Event& call) {
    return call.client == race.targets.front() && call.answered >= race.to &&
           call.answered <= race.to + time_of_a_call &&
           std::ranges::any_of(call.locks, [](const LockOperation& one) {
             return one.kind == LockOperation::Kind::acquire && !one.succeeded && one.lease == 0s;
           });
  });
}

/// A late acquire does harm only if it gets the lock, which is rarely free under contention. So the
/// same run is repeated with a call that waits on until the next release.
std::optional<Trial> race_until_lock_is_free(const Trial& trial, const Outcome& outcome,
                                             const FaultSpan& race) {
  const Record& record = outcome.record;
  const Fault& fault = outcome.scenario.faults.at(race.fault);
  if (fault.detail != timer_race::call_after || !has_found_timer(fault, race.to - race.from) ||
      !record.events || !was_refused(race, *record.events))
    return std::nullopt;
  const auto hold = std::ranges::find_if(record.beliefs, [&](const Belief& one) {
    return one.to > race.to && one.end == BeliefEnd::released;
  });
  if (hold == record.beliefs.end()) return std::nullopt;
  Duration margin = time_of_a_call;
  if (const auto next = std::next(hold); next != record.beliefs.end() && next->from > hold->to)
    margin = std::min(margin, (next->from - hold->to) / 2);
  Trial late{.scenario = outcome.scenario, .conditions = trial.conditions, .reports_risks = false};
  late.is_retry = true;
  late.scenario.faults.resize(race.fault + 1);
  Fault& longer = late.scenario.faults.back();
  longer.lasts = hold->to + margin - race.from;
  longer.amount = longer.lasts.count();
  late.scenario.duration =
      std::chrono::ceil<std::chrono::seconds>(hold->to + 1s - record.cluster.ready_at);
  return late;
}

void add_further_races(const Attempt& made, Duration length, std::vector<Attempt>& further) {
  const Fault& fault = made.main.fault;
  const bool holds_reply = fault.detail == timer_race::reply_after;
  if (!has_found_timer(fault, length) || (!holds_reply && fault.detail != timer_race::call_after))
    return;
  const auto add = [&](std::string_view detail, Duration skipped) -> Attempt& {
    Attempt& next = further.emplace_back(made);
    next.main.fault.detail = detail;
    next.main.fault.amount =
        Duration(std::chrono::ceil<std::chrono::milliseconds>(skipped)).count();
    return next;
  };
  const Duration until_timer = length - timer_race::time_to_react - jitter_of_timers;
  add(holds_reply ? timer_race::reply_before : timer_race::call_before, until_timer);
  if (made.main.may_meet_renewal) {
    add(timer_race::overtakes_request, until_timer);
    add(timer_race::overtakes_reply, until_timer);
  }
  if (made.main.earlier_timers + 1 < most_timers) ++add(fault.detail, length).main.earlier_timers;
}

}  // namespace

std::vector<Trial> further_timer_races(const Trial& trial, const TrialRun& run) {
  std::vector<Attempt> further;
  std::vector<Trial> late_acquires;
  const std::size_t given = trial.scenario.faults.size();
  for (const FaultSpan& span : run.outcome.record.faults) {
    if (span.kind != FaultKindId::timer_race || span.fault < given ||
        span.to >= run.outcome.record.healed_at)
      continue;
    add_further_races(trial.attempts.at(run.attempts_of_faults.at(span.fault - given)),
                      span.to - span.from, further);
    if (std::optional<Trial> late = race_until_lock_is_free(trial, run.outcome, span))
      late_acquires.push_back(std::move(*late));
  }
  std::vector<Trial> trials;
  for (Attempt& attempt : further) {
    // Only the first fault of a run can rely on an occurrence of its point.
    if (trials.empty() || trials.back().attempts.size() == races_per_run ||
        attempt.placement != Attempt::Placement::anywhere) {
      Trial& next = trials.emplace_back(trial);
      next.attempts.clear();
      next.skipped_attempts = 0;
      next.is_retry = false;
    }
    trials.back().attempts.push_back(std::move(attempt));
  }
  std::ranges::move(late_acquires, std::back_inserter(trials));
  return trials;
}

}  // namespace lockstep::assess
