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
  return length != Duration(race.amount) + timer_race::search_without_timer && length < race.lasts;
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

/// Whether the hold was released during the race, and a rival had the lock when the call arrived.
bool has_met_next_holder(std::vector<Belief>::const_iterator hold, const FaultSpan& race,
                         const Record& record) {
  return hold->from <= race.from && hold->to < race.to && std::next(hold) != record.beliefs.end() &&
         std::next(hold)->from > hold->to && std::next(hold)->from <= race.to + time_of_a_call;
}

/// A late acquire or renewal does harm only if the lock is free, which is rare under contention. So
/// the same run is repeated with a call that arrives just after a release.
std::optional<Trial> race_until_lock_is_free(const Trial& trial, const Outcome& outcome,
                                             const FaultSpan& race, bool is_renewal) {
  const Record& record = outcome.record;
  const Fault& fault = outcome.scenario.faults.at(race.fault);
  if (fault.detail != timer_race::call_after || !has_found_timer(fault, race.to - race.from) ||
      !record.events)
    return std::nullopt;
  const auto hold = std::ranges::find_if(record.beliefs, [&](const Belief& one) {
    return one.to > (is_renewal ? race.from : race.to) && one.end == BeliefEnd::released;
  });
  if (hold == record.beliefs.end() ||
      !(is_renewal ? has_met_next_holder(hold, race, record) : was_refused(race, *record.events)))
    return std::nullopt;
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

/// From the start of the race to the release of the hold around it. Zero if there is none.
Duration rest_of_hold(const FaultSpan& race, const Record& record) {
  const auto hold = std::ranges::find_if(record.beliefs, [&](const Belief& one) {
    return one.from <= race.from && one.to > race.to && one.end == BeliefEnd::released;
  });
  return hold == record.beliefs.end() ? Duration() : hold->to - race.from;
}

void add_further_races(const Attempt& made, const FaultSpan& race, const Record& record,
                       std::vector<Attempt>& further) {
  const Fault& fault = made.main.fault;
  const Duration length = race.to - race.from;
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
  const Duration until_timer =
      std::max(length - timer_race::time_to_react - jitter_of_timers, Duration());
  add(holds_reply ? timer_race::reply_before : timer_race::call_before, until_timer);
  if (made.main.may_meet_renewal) {
    add(timer_race::overtakes_request, until_timer);
    add(timer_race::overtakes_reply, until_timer);
  }
  const std::uint32_t timers = made.main.earlier_timers + 1;
  if (timers < most_timers) ++add(fault.detail, length).main.earlier_timers;
  // Other threads may have any number of timers between the last renewal and the end of the work.
  const Duration rest = rest_of_hold(race, record);
  if (timers == most_timers && made.main.position > 0 && rest > length && rest < fault.lasts)
    ++add(fault.detail, rest - jitter_of_timers).main.earlier_timers;
}

}  // namespace

std::vector<Trial> further_timer_races(const Trial& trial, const TrialRun& run) {
  std::vector<Attempt> further;
  std::vector<Trial> late_calls;
  const std::size_t given = trial.scenario.faults.size();
  for (const FaultSpan& span : run.outcome.record.faults) {
    if (span.kind != FaultKindId::timer_race || span.fault < given ||
        span.to >= run.outcome.record.healed_at)
      continue;
    const Attempt& made = trial.attempts.at(run.attempts_of_faults.at(span.fault - given));
    add_further_races(made, span, run.outcome.record, further);
    if (auto late = race_until_lock_is_free(trial, run.outcome, span, made.main.position > 0))
      late_calls.push_back(std::move(*late));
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
  std::ranges::move(late_calls, std::back_inserter(trials));
  return trials;
}

}  // namespace lockstep::assess
