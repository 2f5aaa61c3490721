// Names why two real programs held one lock, from the history of its data.
#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "checker/usage/holders.hpp"
#include "checker/work/rows.hpp"
#include "core/fault_kinds.hpp"
#include "core/row_stores.hpp"
#include "findings/diagnosis/cause/lock_gap.hpp"
#include "findings/diagnosis/cause/lock_history.hpp"
#include "findings/diagnosis/requested_lease.hpp"

namespace lockstep {
namespace {

/// A holder's last request wrote an object without a condition, after another request had read it.
struct BlindWrite {
  const Event* read = nullptr;
  const Event* write = nullptr;
  const DataAccess* access = nullptr;
};

std::optional<BlindWrite> blind_write_before(const Belief& hold, const LockData& data) {
  const Requests lead_up = data.lead_up_to(hold);
  const auto write = lead_up.rbegin();
  if (lead_up.empty() || !is_change(**write)) return std::nullopt;
  for (const DataAccess& access : (*write)->accesses) {
    const auto reads_it = [&](const Event* request) {
      return std::ranges::any_of(request->accesses, [&](const DataAccess& one) {
        return !one.writes() && may_meet({request, &one}, {*write, &access});
      });
    };
    const bool is_blind =
        has_rows((*write)->protocol)
            ? !access.has_other_condition && access.where.size() < 2
            : !access.is_conditional && access.kind == DataAccess::Kind::overwrite;
    const auto read = std::find_if(write, lead_up.rend(), reads_it);
    if (access.writes() && is_blind && read != lead_up.rend() && read != write)
      return BlindWrite{*read, *write, &access};
  }
  return std::nullopt;
}

/// Both read the lock before either wrote it.
bool explain_race_for_lock(const FailedRun& run, const LockHistory& history, Cause& cause) {
  const Belief& last = *history.holds.back();
  const std::optional<BlindWrite> b = blind_write_before(last, history.data);
  for (const Belief* hold : history.holds) {
    const std::optional<BlindWrite> a = blind_write_before(*hold, history.data);
    if (!a || !b || hold == &last || !may_meet({a->write, a->access}, {b->write, b->access}) ||
        std::max(time_of(*a->read), time_of(*b->read)) >
            std::min(time_of(*a->write), time_of(*b->write)))
      continue;
    // Reads of an open file are not recorded. The rival may have read it again after a later fault.
    if (b->read->action == Event::Action::open &&
        run.blame.suspect_between(hold->from, b->write->sent) != nullptr)
      continue;
    cause.mechanism = Mechanism::not_atomic;
    cause.stores = b->write->protocol == Protocol::redis ? Stores::redis : Stores::other;
    cause.facts["object"] = b->access->object;
    cause.facts["a"] = lane_of_hold(history, *hold, run.record());
    cause.marks = {{a->read, ""}, {a->write, ""}, {b->read, "stale"}, {b->write, "overwrites"}};
    return true;
  }
  return false;
}

/// Whether the key may have been gone at that time, by its TTL or by a fault of its server.
bool may_have_ended(const FailedRun& run, const Event& own, const std::string& key, WorldTime at) {
  WorldTime expiry = never;
  for (const Event& event : run.log().events) {
    if (event.client != own.client || event.replied > at || !event.result.is_ok()) continue;
    for (const DataAccess& access : event.accesses) {
      if (access.object == key && access.ttl > 0s) expiry = event.replied + access.ttl;
    }
  }
  return expiry <= at || std::ranges::any_of(run.record().faults, [&](const FaultSpan& fault) {
           return fault.from >= own.sent && fault.from <= at &&
                  fault.targets.front() == own.server && !run.blame.is_cleared(fault);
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
bool explain_removal(const FailedRun& run, const LockHistory& history, Cause& cause) {
  if (!history.interference) return false;
  const auto& [hold, own, request, access] = *history.interference;
  const bool opens = own->action == Event::Action::open;
  if (request->client == own->client || access->kind != DataAccess::Kind::remove ||
      has_rows(request->protocol) || allows_several_holders(*hold) ||
      std::ranges::count(own->accesses, DataAccess::Kind::take, &DataAccess::kind) > 0 ||
      !may_be_behind_holds(run, access->object) ||
      (!opens && may_have_ended(run, *own, access->object, time_of(*request))))
    return false;
  cause.mechanism = opens && own->locks.empty()
                        ? Mechanism::file_deleted
                        : mechanism_of_removal(run, *hold, time_of(*request));
  cause.holder = hold == history.holds.back() ? cause.units.back() : cause.units.front();
  if (request->protocol == Protocol::file) cause.stores = Stores::files;
  cause.facts.insert({{"lock", access->object}, {"remover", request->client}});
  cause.marks.insert({{own, ""}, {request, "in use"}});
  return true;
}

/// Compares the renewals of the hold that expired with those of the other holds.
void explain_renewals(const FailedRun& run, const Belief& hold, WorldTime until, Cause& cause) {
  const Record& record = run.record();
  std::vector<const Event*> own;
  bool others_renew = false;
  for (const Event& event : run.log().events) {
    const bool is_renewal =
        operation_of(event, LockOperation::Kind::renew) != nullptr ||
        (!own.empty() && event.shape == own.back()->shape && event.script == own.back()->script);
    if (!is_renewal || !run.log().is_from_application(event)) continue;
    const auto covers = [&](const Belief& one) {
      return one.from < event.sent && event.sent < one.to &&
             client_name(record, one.process) == event.client;
    };
    if (covers(hold) && event.sent < until) own.push_back(&event);
    others_renew = others_renew || (!covers(hold) && std::ranges::any_of(record.beliefs, covers));
  }
  if (own.empty() && !others_renew) return;
  const bool has_failed = !own.empty() && own.back()->result.is_error();
  const bool was_held_up = std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
    return fault.kind != FaultKindId::sigterm && fault.kind != FaultKindId::connection_reset &&
           fault.from <= until && fault.to >= hold.from && !run.blame.is_cleared(fault);
  });
  if (!has_failed && was_held_up) return;
  cause.mechanism = has_failed ? Mechanism::renewal_failed : Mechanism::renewal_stopped;
  cause.holder = cause.units.front();
  if (own.empty()) return;
  cause.facts["error"] = own.back()->result.code;
  cause.marks[own.back()] = "last renewal";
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

/// A fault failed the holder's last attempt at a call on the lock's file, before the overlap.
bool explain_failed_write(const FailedRun& run, const LockHistory& history, const Belief& hold,
                          const Unit* holder, Cause& cause) {
  const Requests lead_up = history.data.lead_up_to(hold);
  std::set<std::string_view> later_calls;
  for (const Event* call : std::views::reverse(history.data.requests())) {
    if (lead_up.empty() || call->sent < lead_up.front()->sent) break;
    if (call->client != holder->node || call->sent > history.until ||
        !later_calls.insert(call->shape).second || !call->result.is_error() ||
        !run.log().failed_disk_calls.contains(call->sent) ||
        run.blame.suspect_between({}, call->sent, name_of(FaultKindId::disk_error)) == nullptr)
      continue;
    cause.mechanism = Mechanism::write_failed;
    cause.holder = holder;
    cause.facts.insert({{"lock", call->accesses.front().object}, {"error", call->result.code}});
    cause.marks[call] = "fails";
    return true;
  }
  return false;
}

/// The holder itself ended its grant. If its node has other holders, the history shows the rest.
bool explain_own_release(const FailedRun& run, const LockHistory& history, const Reason& recorded,
                         Cause& cause) {
  if (!history.interference) return false;
  const auto& [hold, own, request, access] = *history.interference;
  // A simulated service knows that the grant was still in force.
  const bool ends_grant = recorded.assumption == Assumption::own_commands_spare_it ||
                          (release_of(*request, {}) != nullptr &&
                           !may_have_ended(run, *own, access->object, time_of(*request)));
  if (request->client != own->client || hold != history.holds.front() ||
      hold->to <= history.until || has_other_tasks(*hold, run.record()) || !ends_grant)
    return false;
  cause.mechanism = Mechanism::own_release;
  cause.holder = cause.units.front();
  cause.facts["lock"] = hold->lock;
  cause.marks[request] = "still in use";
  return true;
}

/// The names that rest on the holders' own requests, whatever the server's record says.
bool explain_admission(const FailedRun& run, const LockHistory& history, const Reason& recorded,
                       Cause& cause) {
  const Incident& incident = *run.failure.incident;
  const Unit* const a = cause.units.front();
  const Unit* const b = cause.units.back();
  const bool has_independent_servers = run.record().cluster.groups.empty();
  return explain_own_release(run, history, recorded, cause) ||
         (has_independent_servers &&
          (explain_minority(history.data.lead_up_to(*incident.second), b, cause) ||
           explain_minority(history.data.lead_up_to(*incident.first), a, cause))) ||
         explain_failed_write(run, history, *incident.first, a, cause) ||
         explain_failed_write(run, history, *incident.second, b, cause);
}

/// The names for how the first hold's grant ended, or why it kept nobody out.
void explain_grants(const FailedRun& run, const LockHistory& history, const Reason& recorded,
                    Cause& cause) {
  const Incident& incident = *run.failure.incident;
  const Belief& first = *incident.first;
  const Belief& second = *incident.second;
  // A simulated service knows how it ended a grant, but not what a client's own protocol means.
  const std::optional<Assumption> assumed = recorded.assumption;
  // What a request does to the key of several holders says nothing about one of them.
  const bool are_grants_known =
      grants_agree_with_holds(run.record()) &&
      (!run.log().grants.empty() ||
       std::ranges::none_of(run.record().beliefs, allows_several_holders));
  if (incident.ended == nullptr || assumed == Assumption::found_and_taken_at_once) {
    if (are_grants_known && cause.units.front() != cause.units.back()) {
      find_lock_gap(run, {cause.units.front(), first.from, first.to},
                    {cause.units.back(), second.from, second.to}, cause);
    }
    // A change of the leader says more about a grant that the service has forgotten.
    if (cause.mechanism == Mechanism::forgotten && assumed == Assumption::survives_failover) {
      cause = {};
      return;
    }
    const bool is_explained = cause.mechanism != Mechanism::none ||
                              explain_race_for_lock(run, history, cause) ||
                              explain_removal(run, history, cause);
    if (is_explained && cause.mechanism != Mechanism::expired) return;
  }
  const bool has_expired = cause.mechanism == Mechanism::expired ||
                           assumed == Assumption::work_fits_the_lease ||
                           assumed == Assumption::holder_learns_in_time;
  if (has_expired && are_grants_known) explain_renewals(run, first, second.from, cause);
}

}  // namespace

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
  if (!explain_admission(run, history, recorded, cause))
    explain_grants(run, history, recorded, cause);
  if (cause.mechanism == Mechanism::none) cause.anomaly = Anomaly::unknown;
  return cause;
}

}  // namespace lockstep
