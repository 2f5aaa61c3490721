// Names why two real programs held one lock, from the history of its data.
#include <algorithm>
#include <map>

#include "checker/usage/holders.hpp"
#include "core/row_stores.hpp"
#include "findings/diagnosis/cause/lock_gap.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/requested_lease.hpp"

namespace lockstep {
namespace {

/// Whether the key may have been gone at that time, by its TTL or by a fault of its server.
bool may_have_ended(const FailedRun& run, const Interference& found) {
  return may_have_expired(found, run.log()) ||
         std::ranges::any_of(run.record().faults, [&](const FaultSpan& fault) {
           return fault.from >= found.own->sent && fault.from <= time_of(*found.request) &&
                  fault.targets.front() == found.own->server && !run.blame.is_cleared(fault);
         });
}

/// A rival that removes a lock because a fault made it look expired would ignore its owner, so a
/// check of the owner is no fix for that.
Mechanism mechanism_of_removal(const FailedRun& run, const Belief& hold, WorldTime at) {
  const bool follows_jump = run.blame.suspect_between(hold.from, at, "clock-jump") != nullptr;
  const Duration lease = lease_of(run.outcome, hold);
  const FaultSpan* const pause = run.blame.suspect_between(hold.from, at, "pause");
  const bool has_expired_in_pause =
      pause != nullptr && pause->targets.front() == client_name(run.record(), hold.process) &&
      lease > 0s && pause->to - hold.from >= lease;
  return follows_jump || has_expired_in_pause ? Mechanism::taken_over : Mechanism::foreign_release;
}

/// Another node deleted the key or the file on which a hold depended. A lock on a file belongs to
/// the file that was opened, even if that has lost its name since.
void explain_removal(const FailedRun& run, const LockHistory& history, Cause& cause) {
  if (!history.interference) return;
  const auto& [hold, own, request, access] = *history.interference;
  const bool opens = own->action == Event::Action::open;
  if (request->client == own->client || access->kind != DataAccess::Kind::remove ||
      has_rows(request->protocol) || allows_several_holders(*hold) ||
      std::ranges::count(own->accesses, DataAccess::Kind::take, &DataAccess::kind) > 0 ||
      !may_be_behind_holds(run, access->object) ||
      (!opens && may_have_ended(run, *history.interference)))
    return;
  cause.mechanism = opens && own->locks.empty()
                        ? Mechanism::file_deleted
                        : mechanism_of_removal(run, *hold, time_of(*request));
  cause.holder = hold == history.holds.back() ? cause.units.back() : cause.units.front();
  if (request->protocol == Protocol::file) cause.stores = Stores::files;
  cause.facts.insert({{"lock", access->object}, {"remover", request->client}});
  cause.marks.insert({{own, ""}, {request, "in use"}});
}

/// A lease may expire in any lock, but a release that then ends the next grant is a mistake. If
/// leases expire without any fault, checking the owner would not help.
Cause release_after_expiry(const FailedRun& run) {
  const EventLog& log = run.log();
  if (run.blame.needs_no_fault() || !run.record().service.empty()) return {};
  for (const ObservedGrant& victim : log.grants) {
    const auto stale = std::ranges::find_if(log.grants, [&](const ObservedGrant& one) {
      return victim.hold.deleted_by && one.hold.release == victim.hold.deleted_by &&
             one.hold.loss == GrantLoss::expired;
    });
    if (stale == log.grants.end()) continue;
    const Event& first = log.events[stale->hold.acquire];
    const Event& second = log.events[victim.hold.acquire];
    const Unit* const a = unit_with(run.units, first);
    const Unit* const b = unit_with(run.units, second);
    if (a == nullptr || b == nullptr || a == b) continue;
    Cause cause{.anomaly = Anomaly::two_holders, .units = {a, b}};
    find_lock_gap(run, {a, stale->from, stale->to}, {b, victim.from, victim.to}, cause);
    if (cause.mechanism != Mechanism::expired) continue;
    cause.mechanism = Mechanism::release_after_expiry;
    cause.marks[&log.events[victim.hold.deleted_by.value_or(0)]] = "not the owner";
    return cause;
  }
  return {};
}

/// The holder's last attempt asked several servers for one key, and too few of them granted it.
bool explain_minority(const Requests& lead_up, const Unit* holder, Cause& cause) {
  std::map<std::string, const Event*> votes;  // by server; null for a refusal
  for (const Event* request : lead_up) {
    if (const LockOperation* const offer = operation_of(*request, LockOperation::Kind::acquire))
      votes[request->server] = offer->succeeded ? request : nullptr;
  }
  const std::size_t servers = votes.size();
  std::erase_if(votes, [](const auto& vote) { return vote.second == nullptr; });
  if (votes.empty() || 2 * votes.size() > servers) return false;
  cause.mechanism = Mechanism::no_majority;
  cause.holder = holder;
  cause.facts["votes"] = std::to_string(votes.size());
  cause.facts["servers"] = std::to_string(servers);
  for (const auto& [server, vote] : votes) cause.marks[vote] = server;
  return true;
}

/// The names for how the first hold's grant ended, or why it kept nobody out.
void explain_grants(const FailedRun& run, const LockHistory& history, const Reason& recorded,
                    Cause& cause) {
  const Incident& incident = *run.failure.incident;
  const Belief& first = *incident.first;
  const Belief& second = *incident.second;
  // A simulated service knows how it ended a grant, but not what a client's own protocol means.
  const std::optional<Assumption> assumed = recorded.assumption;
  if (incident.ended != nullptr && assumed != Assumption::found_and_taken_at_once) return;
  if (are_grants_known(run) && cause.units.front() != cause.units.back()) {
    find_lock_gap(run, {cause.units.front(), first.from, first.to},
                  {cause.units.back(), second.from, second.to}, cause);
  }
  // A change of the leader says more about a grant that the service has forgotten.
  if (cause.mechanism == Mechanism::forgotten && assumed == Assumption::survives_failover) {
    cause = {};
  } else if (cause.mechanism == Mechanism::none) {
    explain_removal(run, history, cause);
  }
}

}  // namespace

bool are_grants_known(const FailedRun& run) {
  // What a request does to the key of several holders says nothing about one of them.
  return grants_agree_with_holds(run.record()) &&
         (!run.log().grants.empty() ||
          std::ranges::none_of(run.record().beliefs, allows_several_holders));
}

Cause cause_of_two_holders(const FailedRun& run, const LockHistory& history,
                           const Reason& recorded) {
  if (Cause cause = release_after_expiry(run); cause.anomaly != Anomaly::unknown) return cause;
  const Incident& incident = *run.failure.incident;
  if (Cause cause = cause_of_skipped_queue(run, *incident.first, *incident.second);
      cause.anomaly != Anomaly::unknown)
    return cause;
  Cause cause{.anomaly = Anomaly::two_holders};
  for (const Belief* hold : {incident.first, incident.second}) {
    const Event* const admission = history.data.admission_of(*hold);
    const Unit* const unit = admission == nullptr ? nullptr : unit_with(run.units, *admission);
    if (unit == nullptr) return {};
    cause.units.push_back(unit);
    if (origin_of(*hold, run.record()) == HoldOrigin::reported)
      cause.labels[unit] = lane_of_hold(history, *hold, run.record());
  }
  const auto lacks_majority = [&](const Belief* hold, const Unit* unit) {
    return run.record().cluster.groups.empty() &&
           explain_minority(history.data.lead_up_to(*hold), unit, cause);
  };
  if (!lacks_majority(incident.second, cause.units.back()) &&
      !lacks_majority(incident.first, cause.units.front()))
    explain_grants(run, history, recorded, cause);
  if (cause.mechanism == Mechanism::none) cause.anomaly = Anomaly::unknown;
  return cause;
}

}  // namespace lockstep
