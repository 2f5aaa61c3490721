#include "harness/assess/plan/timer_races.hpp"

#include "core/interruptions.hpp"

namespace lockstep::assess {
namespace {

constexpr std::uint32_t most_timers = 3;
constexpr std::size_t races_per_run = 16;
/// A timeout starts a little before or after its call, and not equally so in each run.
constexpr Duration jitter_of_timers = 5ms;

void add_further_races(const Attempt& made, Duration length, std::vector<Attempt>& further) {
  const Fault& fault = made.main.fault;
  const bool holds_reply = fault.detail == timer_race::reply_after;
  const bool found_timer =
      length > Duration(fault.amount) + timer_race::longest_search && length < fault.lasts;
  if (!found_timer || (!holds_reply && fault.detail != timer_race::call_after)) return;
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
  const std::size_t given = trial.scenario.faults.size();
  for (const FaultSpan& span : run.outcome.record.faults) {
    if (span.kind != FaultKindId::timer_race || span.fault < given ||
        span.to >= run.outcome.record.healed_at)
      continue;
    add_further_races(trial.attempts.at(run.attempts_of_faults.at(span.fault - given)),
                      span.to - span.from, further);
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
  return trials;
}

}  // namespace lockstep::assess
