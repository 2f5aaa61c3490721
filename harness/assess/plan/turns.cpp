#include "harness/assess/plan/turns.hpp"

#include <algorithm>

#include "checker/usage/lock_use.hpp"
#include "core/scenario.hpp"
#include "harness/assess/status/grant_evidence.hpp"

namespace lockstep::assess {
namespace {

/// Without a `wants` line, an acquire takes no time.
bool prints_wants(const Record& record) {
  return std::ranges::any_of(record.history, [&](const Op& op) {
    return op.f == "acquire" && op.type == OpType::invoke &&
           std::ranges::count(record.beliefs, op.time, &Belief::from) == 0;
  });
}

/// The longest time from the end of all holds to the next one.
Duration longest_idle_time(const Record& record) {
  Duration longest{};
  WorldTime free_since = record.beliefs.front().from;
  for (const Belief& hold : record.beliefs) {
    if (hold.from > free_since) longest = std::max(longest, hold.from - free_since);
    free_since = std::max(free_since, hold.to);
  }
  return longest;
}

LockTurns turns_in(const Record& record) {
  const auto& holds = record.beliefs;
  const auto follows_release = [&](const Belief& hold) {
    return std::ranges::any_of(
        holds, [&](const Belief& earlier) { return &earlier < &hold && earlier.to <= hold.from; });
  };
  if (std::ranges::any_of(holds, follows_release)) return LockTurns::repeated;
  return std::ranges::count(holds, BeliefEnd::run_ended, &Belief::end) > 0 ? LockTurns::kept
                                                                           : LockTurns::unknown;
}

}  // namespace

bool may_supply_rivals(const Outcome& observed) {
  const Record& record = observed.record;
  return record.events && reports_holds(record) && record.application.invariants.empty() &&
         record.events->loads.empty() && uses_real_programs(observed.scenario);
}

bool lacks_turns(const Outcome& observed) {
  const Record& record = observed.record;
  const bool has_ended = record.ended_at == record.healed_at &&
                         record.healed_at - record.beliefs.back().from > 2s &&
                         record.beliefs.back().end != BeliefEnd::run_ended;
  // Each client may have had the only turn that it wants.
  return has_ended || std::ssize(record.beliefs) <= observed.scenario.clients;
}

Duration rival_interval_for(const LockType& type) {
  return std::chrono::ceil<std::chrono::milliseconds>(
      std::clamp<Duration>(type.lease / 2, 200ms, 30s));
}

void add_learned_turns(Scenario& scenario, const Outcome& observed) {
  constexpr Duration shortest_period = 5s;
  const Record& record = observed.record;
  if (!record.events || !reports_holds(record)) return;
  ProgramRun& programs = scenario.programs;
  const bool is_supplied = programs.rival_interval > 0s;
  if (is_supplied && programs.turns == LockTurns::unknown) programs.turns = turns_in(record);
  if (const Duration idle = longest_idle_time(record); idle >= shortest_period)
    programs.period = std::chrono::ceil<std::chrono::seconds>(idle);
  // Nobody waits for a job that is done.
  if (prints_wants(record) || (is_supplied && !programs.must_be_held_again())) return;
  programs.attempts = attempts_to_keep(learn_lock_uses(record, *record.events));
}

}  // namespace lockstep::assess
