#include "harness/assess/status/stalls.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "checker/usage/self_waits.hpp"
#include "checker/usage/stored_grants.hpp"
#include "checker/usage/waits.hpp"
#include "checker/violation.hpp"
#include "core/events.hpp"
#include "core/scenario.hpp"
#include "harness/assess/experiments/controls.hpp"
#include "harness/assess/status/grant_evidence.hpp"

namespace lockstep::assess {
namespace {

bool is_about_waiters(const Outcome& outcome, const Verdict& violation) {
  return violation.property == "deadlock-freedom" ||
         (violation.property == "permits-conserved" && outcome.record.permit_leak);
}

bool has_unproven_stall(const Outcome& outcome) {
  return std::ranges::any_of(outcome.verdicts, [&](const Verdict& verdict) {
    return verdict.status == Status::violated && may_be_finished_work(outcome, verdict);
  });
}

}  // namespace

bool may_be_finished_work(const Outcome& outcome, const Verdict& violation) {
  return outcome.record.faults.empty() && !outcome.scenario.programs.attempts.empty() &&
         is_about_waiters(outcome, violation) && violation.breach.kind != BreachKind::wait_cycle &&
         !has_failed_to_release(outcome.record) && !is_self_wait(outcome.record, violation);
}

bool waits_for_lost_data(const Record& record, const FaultSpan& restart) {
  const std::string& server = restart.targets.front();
  // A member that returns as a replica gets the data back from the others.
  const bool has_led_again = record.cluster.group_of(server) == nullptr ||
                             std::ranges::any_of(record.leaders, [&](const LedSpan& led) {
                               return led.server == server && led.from > restart.from;
                             });
  if (!record.events || !has_led_again) return false;
  // Clients need some time to reconnect and to load their scripts again.
  const WorldTime settled = record.healed_at + (record.ended_at - record.healed_at) / 2;
  std::map<std::string, bool> is_served;
  std::map<std::pair<std::string, std::string>, bool> is_granted;  // by server and lock
  for (const Event& event : record.events->events) {
    if (!is_data_store(event.protocol) || is_preamble(event) ||
        !record.events->is_from_application(event) ||
        std::ranges::count(record.processes, event.client) == 0)
      continue;
    is_served[event.client] |= event.sent >= settled && event.result.is_ok();
    if (event.sent < settled) continue;
    if (event.result.is_error()) return false;
    for (const LockOperation& operation : event.locks) {
      if (operation.kind == LockOperation::Kind::acquire)
        is_granted[{event.server, operation.lock}] |= operation.succeeded;
    }
  }
  return !is_served.empty() && std::ranges::count(std::views::values(is_served), false) == 0 &&
         std::ranges::count(std::views::values(is_granted), false) == 0;
}

bool stalls_without_faults(const Outcome& failed, const Symptom& symptom,
                           const std::function<Outcome(const Scenario&)>& run) {
  const ProgramRun& programs = failed.scenario.programs;
  const Verdict* const violation = violation_of(failed, symptom.property);
  if (violation == nullptr || !is_about_waiters(failed, *violation) ||
      violation->breach.kind == BreachKind::wait_cycle || failed.record.faults.empty() ||
      (programs.attempts.empty() && !programs.must_be_held_again()))
    return false;
  // The control must also show a hold in the time after the faults.
  Scenario control = without_faults(failed.scenario, 1).front();
  const WorldTime healed = failed.record.cluster.ready_at + control.duration;
  control.duration += 5s + 2 * programs.period + programs.rival_interval;
  const Outcome outcome = run(control);
  if (has_unproven_stall(outcome)) return true;
  return violation_of(outcome, symptom.property) == nullptr &&
         std::ranges::none_of(outcome.record.beliefs,
                              [healed](const Belief& hold) { return hold.to > healed; });
}

std::string stall_in(const Outcome& outcome) {
  const ProgramRun& programs = outcome.scenario.programs;
  const Record& record = outcome.record;
  if (has_unproven_stall(outcome)) return stall_without_faults;
  if (record.faults.empty() || programs.rival_interval == 0s || programs.turns == LockTurns::once ||
      !outcome.gave_up.empty() || awaits_expiry(record))
    return "";
  if (!programs.must_be_held_again())
    return "nobody gets the lock a second time, even without faults";
  if (was_held_after_faults(record, programs.turns == LockTurns::kept)) return "";
  return "nobody got the lock after " + record.faults.back().text;
}

}  // namespace lockstep::assess
