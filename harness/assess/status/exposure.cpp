#include "harness/assess/status/exposure.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "checker/check_result.hpp"
#include "checker/properties/ledger.hpp"
#include "checker/usage/holders.hpp"
#include "checker/usage/waits.hpp"
#include "core/fault_kinds.hpp"
#include "harness/assess/status/grant_evidence.hpp"

namespace lockstep::assess {
namespace {

/// Whether a client was refused the lock in this period, or was waiting for it at the start.
bool was_wanted(const Record& record, const std::string& lock, WorldTime from, WorldTime to) {
  std::map<std::int64_t, WorldTime> asked;
  for (const Op& op : record.history) {
    if (op.time > to) break;
    if (op.f != "acquire" || op.key != lock) continue;
    if (op.type == OpType::invoke) {
      asked[op.process] = op.time;
    } else if (op.time >= from && (op.type == OpType::fail || asked[op.process] <= from)) {
      return true;
    }
  }
  return record.events && std::ranges::any_of(record.events->events, [&](const Event& event) {
           const auto attempt =
               std::ranges::find(event.locks, LockOperation::Kind::acquire, &LockOperation::kind);
           return attempt != event.locks.end() && event.answered >= from && event.answered <= to &&
                  (!attempt->succeeded || event.sent <= from);
         });
}

/// A server may notice an expiry some time after it was due.
WorldTime expiry_of(const Grant& grant, const Record& record) {
  const Claims& claims = record.claims;
  if (record.events || claims.held_by_session || claims.held_by_connection) return grant.to();
  WorldTime extended = grant.from();
  for (const ServiceEvent* event = grant.begun; event != grant.ended; ++event) {
    if (event->change == GrantChange::renewed && event->owner == grant.owner())
      extended = event->at;
  }
  return std::clamp(extended + record.grant_timeout, grant.to() - 200ms, grant.to());
}

}  // namespace

Duration overrun_in(const Record& record) {
  Duration longest{};
  const Ledger ledger(record);
  std::map<std::uint64_t, WorldTime> last_writes;  // by section
  for (const ResourceEvent& event : record.resource) {
    if (event.access.write && event.access.accepted) last_writes[event.access.section] = event.at;
  }
  for (const Belief& hold : record.beliefs) {
    const Grant* const grant = ledger.of(hold);
    if (grant == nullptr || grant->ended == nullptr || grant->ended->change != GrantChange::expired)
      continue;
    const WorldTime end = hold.to > hold.from ? std::min(hold.to, record.ended_at) : WorldTime();
    longest =
        std::max(longest, std::max(end, last_writes[hold.section]) - expiry_of(*grant, record));
  }
  for (const ObservedGrant* grant : guarding_grants(record)) {
    if (grant->hold.release && grant->hold.loss == GrantLoss::expired && grant->to > grant->expires)
      longest = std::max(longest, grant->to - grant->expires);
  }
  return longest;
}

bool is_exposed(const Outcome& outcome) {
  return overrun_in(outcome.record) > 0s ||
         std::ranges::any_of(outcome.verdicts, [](const Verdict& verdict) {
           // A change of another's lock matters only by what follows from it.
           return verdict.status == Status::violated && is_safety_property(verdict.property) &&
                  verdict.property != "release-rights";
         });
}

Duration longest_hold_in(const Record& record) {
  Duration longest{};
  for (const Belief& hold : record.beliefs) {
    if (hold.end != BeliefEnd::run_ended) longest = std::max(longest, hold.to - hold.from);
  }
  return longest;
}

std::optional<Refusal> last_refusal_before(const Belief& hold, const Record& record) {
  constexpr Duration longest_attempt = 20ms;
  if (!record.events || !reports_holds(record)) return std::nullopt;
  const Waits waits(*record.events, learn_lock_uses(record, *record.events));
  const WorldTime before = hold.from - longest_attempt;
  const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
  if (waits.is_blocked(holder, before)) return Refusal{holder, before};
  std::optional<Refusal> last;
  for (const std::string& client : std::set(record.processes.begin(), record.processes.end())) {
    const std::vector<const Event*> attempts = waits.attempts(client, hold.lock, {}, before);
    if (!attempts.empty() && (!last || attempts.back()->sent > last->at))
      last = {client, attempts.back()->sent};
  }
  return last;
}

std::optional<Duration> time_blocked_by_crash(const Record& record) {
  std::optional<Duration> longest;
  for (auto hold = record.beliefs.begin(); hold != record.beliefs.end(); ++hold) {
    if (hold->end != BeliefEnd::crashed || hold->shared || permits_for(*hold, record.claims) > 1)
      continue;
    const auto next = std::ranges::find(hold + 1, record.beliefs.end(), hold->lock, &Belief::lock);
    if (next == record.beliefs.end() || next->from < hold->to) continue;
    const Duration wait = next->from - hold->to;
    const bool had_other_fault = std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
      return fault.from < next->from &&
             (ends_process(fault.kind) ? fault.from : fault.to) > hold->to + 1ms;
    });
    if (!had_other_fault && was_wanted(record, hold->lock, next->from - wait / 4, next->from))
      longest = std::max(longest.value_or(wait), wait);
  }
  return longest;
}

}  // namespace lockstep::assess
