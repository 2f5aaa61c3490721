// Finds why two real programs held one lock, from the calls with which they acquired it.
#include <algorithm>
#include <ranges>
#include <set>

#include "core/fault_kinds.hpp"
#include "core/holders.hpp"
#include "core/row_stores.hpp"
#include "reports/diagnosis/cause/dependencies.hpp"
#include "reports/diagnosis/cause/lock_gap.hpp"
#include "reports/diagnosis/requested_lease.hpp"

namespace lockstep::reports {
namespace {

bool is_lock_traffic(const Event& event) {
  return event.server != "resource" && event.protocol != Protocol::unknown;
}

/// The unit whose call ended last before the hold began; null if there is none.
const Unit* unit_of_hold(const Investigation& run, const Belief& hold) {
  const std::string client = client_name(run.record(), hold.process);
  const Unit* found = nullptr;
  WorldTime last{};
  for (const Unit& unit : run.units) {
    for (const Event* event : unit.events) {
      if (unit.node != client || event->answered > hold.from || event->answered < last) continue;
      if (event->server == "resource") continue;
      found = &unit;
      last = event->answered;
    }
  }
  return found;
}

/// Whether the hold followed from the write. It did not if the client held the lock in between, or
/// had to wait for another lock.
bool leads_to_hold(const Investigation& run, const Event& write, const Belief& hold) {
  const auto is_earlier_hold = [&](const Belief& one) {
    return one.process == hold.process && one.from >= write.sent && one.to < hold.from;
  };
  const auto is_refusal = [&](const Event& event) {
    const LockOperation* const attempt = operation_of(event, LockOperation::Kind::acquire);
    return attempt != nullptr && !attempt->succeeded && event.client == write.client &&
           event.index > write.index && event.answered <= hold.from;
  };
  return std::ranges::none_of(run.record().beliefs, is_earlier_hold) &&
         std::ranges::none_of(run.log().events, is_refusal);
}

/// Both read the lock before either wrote it.
bool explain_race_for_lock(const Investigation& run, const Incident& incident, Cause& cause) {
  const WorldTime end = incident.second->from;
  for (const Conflict& conflict : conflicts_in(dependencies_among(cause.units, true))) {
    const bool is_on_lock = std::max(conflict.back.later->at, conflict.out.later->at) <= end &&
                            is_lock_traffic(*conflict.out.earlier->event) &&
                            conflict.out.earlier->event->action != Event::Action::lock;
    const bool is_blind = conflict.anomaly == Anomaly::lost_update ||
                          (conflict.anomaly == Anomaly::double_insert &&
                           has_rows(conflict.back.later->event->protocol));
    // A script acts on what it has read at once, so its read is no check before a later write.
    if (!conflict.out.earlier->event->script.empty() || has_read_again(conflict)) continue;
    const bool a_is_first = conflict.out.from == cause.units[0];
    const Event& first_write = *(a_is_first ? conflict.back.later : conflict.out.later)->event;
    const Event& second_write = *(a_is_first ? conflict.out.later : conflict.back.later)->event;
    if (!is_on_lock || !is_blind || first_write.sent > incident.first->from) continue;
    if (!leads_to_hold(run, first_write, *incident.first) ||
        !leads_to_hold(run, second_write, *incident.second))
      continue;
    // Reads of an open file are not recorded. The rival may have read it again after a later fault.
    if (conflict.out.earlier->event->action == Event::Action::open &&
        run.blame.suspect_between(incident.first->from, second_write.sent) != nullptr)
      continue;
    cause = cause_of(conflict);
    cause.anomaly = Anomaly::two_holders;
    cause.mechanism = Mechanism::not_atomic;
    std::erase_if(cause.marks, [end](const auto& mark) { return mark.first->sent > end; });
    cause.marks[conflict.back.later->event] = "again";
    return true;
  }
  return false;
}

/// Whether the key may have been gone at that time, by its TTL or by a fault of its server.
bool may_have_ended(const Investigation& run, const Event& own, const std::string& key,
                    WorldTime at) {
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
Mechanism mechanism_of_write(const Investigation& run, const Belief& hold, const Touch& write) {
  if (write.access->kind != DataAccess::Kind::remove) return Mechanism::replaced;
  const bool follows_jump = run.blame.suspect_between(hold.from, write.at, "clock-jump") != nullptr;
  const Duration lease = lease_of(run.outcome, hold);
  const FaultSpan* const pause = run.blame.suspect_between(hold.from, write.at, "gc-pause");
  const bool has_expired_in_pause =
      pause != nullptr && pause->targets.front() == client_name(run.record(), hold.process) &&
      lease > 0s && pause->to - hold.from >= lease;
  return follows_jump || has_expired_in_pause ? Mechanism::taken_over : Mechanism::foreign_release;
}

/// Another unit deleted or replaced the key or the file on which a hold depended. A lock on a file
/// belongs to the file that was opened, even if that has lost its name since.
bool explain_foreign_write(const Investigation& run, const Belief& hold, WorldTime until,
                           const Unit& holder, Cause& cause) {
  for (const Event* own : holder.events) {
    const bool opens = own->action == Event::Action::open;
    const auto written = std::ranges::find(holder.writes, own, &Touch::event);
    if (own->answered > hold.from || !is_lock_traffic(*own)) continue;
    if (own->result.is_error() || (!opens && written == holder.writes.end())) continue;
    const std::string& object = opens ? own->accesses.front().object : written->object();
    if (!may_be_behind_holds(run, object)) continue;
    for (const Unit& unit : run.units) {
      for (const Touch& write : unit.writes) {
        const bool removes = write.access->kind == DataAccess::Kind::remove;
        const bool replaces = !opens && write.access->kind == DataAccess::Kind::overwrite &&
                              write.access->where.empty() && !has_rows(write.event->protocol);
        if (unit.node == holder.node || write.object() != object || (!removes && !replaces))
          continue;
        if (write.at < time_of(*own) || write.at > until || has_rows(write.event->protocol))
          continue;
        if (!opens && may_have_ended(run, *own, object, write.at)) continue;
        const bool is_file_lock = opens && own->locks.empty();
        cause.mechanism =
            is_file_lock ? Mechanism::file_deleted : mechanism_of_write(run, hold, write);
        cause.holder = &holder;
        cause.facts.insert({{"lock", object}, {"remover", unit.node}});
        cause.marks.insert({{own, ""}, {write.event, "in use"}});
        if (std::ranges::count(cause.units, &unit) == 0) cause.units.push_back(&unit);
        return true;
      }
    }
  }
  return false;
}

/// Compares the renewals of the hold that expired with those of the other holds.
void explain_renewals(const Investigation& run, const Belief& hold, WorldTime until, Cause& cause) {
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
Cause release_after_expiry(const Investigation& run) {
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

/// One of the two has sent no request and made no file call at all, although the other one has.
Cause holder_that_never_asked(const Investigation& run, const Belief& hold, const Unit& other) {
  const std::string client = client_name(run.record(), hold.process);
  const bool has_asked = std::ranges::any_of(run.log().events, [&](const Event& event) {
    return event.client == client && event.sent <= hold.from &&
           event.protocol != Protocol::output && event.server != "resource" && !is_preamble(event);
  });
  if (has_asked || !run.record().cluster.groups.empty()) return {};
  return {.anomaly = Anomaly::two_holders,
          .mechanism = Mechanism::never_asked,
          .units = {&other},
          .facts = {{"client", client}}};
}

/// The holder's last attempt asked several servers for one key, and too few of them granted it.
bool explain_minority(const Investigation& run, const Belief& hold, const Unit& holder,
                      Cause& cause) {
  std::set<std::string> servers;
  std::vector<const Event*> votes;
  const LockOperation* last = nullptr;
  for (const Event& event : std::views::reverse(run.log().events)) {
    const LockOperation* const offer = operation_of(event, LockOperation::Kind::acquire);
    if (offer == nullptr || event.client != holder.node || event.sent > hold.from) continue;
    if (last == nullptr) last = offer;
    if (offer->lock != last->lock || !servers.insert(event.server).second) break;
    if (offer->succeeded) votes.push_back(&event);
  }
  if (votes.empty() || 2 * votes.size() > servers.size() || !run.record().cluster.groups.empty())
    return false;
  cause.mechanism = Mechanism::no_majority;
  cause.holder = &holder;
  cause.facts["votes"] = std::to_string(votes.size());
  cause.facts["servers"] = std::to_string(servers.size());
  for (const Event* vote : votes) cause.marks[vote] = vote->server;
  return true;
}

/// A fault failed the holder's last attempt at a call on a shared file, on its way to the hold or
/// during it. The rival then used the same file.
bool explain_failed_write(const Investigation& run, const Belief& hold, const Belief& rival,
                          const Unit& holder, Cause& cause) {
  const std::deque<Event>& events = run.log().events;
  const WorldTime overlap = std::max(hold.from, rival.from);
  const std::string rival_name = client_name(run.record(), rival.process);
  if (run.blame.suspect_between({}, overlap, name_of(FaultKindId::disk_error)) == nullptr)
    return false;
  std::set<std::string_view> later_calls;
  for (const Event& event : std::views::reverse(events)) {
    if (event.protocol != Protocol::file || event.client != holder.node || event.sent > overlap)
      continue;
    if (!later_calls.insert(event.shape).second || !event.result.is_error() ||
        !run.log().failed_disk_calls.contains(event.sent) || !leads_to_hold(run, event, hold))
      continue;
    const std::string& file = event.accesses.front().object;
    const auto is_use_by_rival = [&](const Event& one) {
      return one.protocol == Protocol::file && one.client == rival_name && one.sent <= overlap &&
             std::ranges::count(one.accesses, file, &DataAccess::object) > 0;
    };
    if (std::ranges::none_of(events, is_use_by_rival)) continue;
    cause.mechanism = Mechanism::write_failed;
    cause.holder = &holder;
    cause.facts.insert_or_assign("lock", file);
    cause.facts.insert_or_assign("error", event.result.code);
    cause.marks[&event] = "fails";
    return true;
  }
  return false;
}

/// The thread or node of a reported hold ended the grant behind it.
bool explain_own_release(const Investigation& run, const Incident& incident, Cause& cause) {
  const Belief& hold = *incident.first;
  const ServiceEvent* const end = incident.ended;
  if (end == nullptr || end->change != GrantChange::released || end->by != end->holder ||
      hold.to <= incident.second->from)
    return false;
  const std::string& node = cause.units.front()->node;
  const auto release = std::ranges::find_if(run.log().events, [&](const Event& event) {
    return event.client == node && event.sent > hold.from && event.sent <= end->at &&
           event.replied >= end->at && release_of(event, {}) != nullptr;
  });
  // Another task of that node may have failed to get the lock, and then cleaned up.
  const bool has_other_tasks = std::ranges::any_of(run.record().beliefs, [&](const Belief& one) {
    return one.process != hold.process && client_name(run.record(), one.process) == node;
  });
  if (release == run.log().events.end() || has_other_tasks) return false;
  cause.mechanism = Mechanism::own_release;
  cause.holder = cause.units.front();
  cause.facts["lock"] = hold.lock;
  cause.marks[&*release] = "still in use";
  return true;
}

}  // namespace

Cause cause_of_two_holders(const Investigation& run, const Reason& recorded) {
  if (Cause cause = release_after_expiry(run); cause.anomaly != Anomaly::unknown) return cause;
  if (!run.failure.incident) return {};
  const Incident& incident = *run.failure.incident;
  const Belief& first = *incident.first;
  const Belief& second = *incident.second;
  if (Cause cause = cause_of_skipped_queue(run, first, second); cause.anomaly != Anomaly::unknown)
    return cause;
  const Unit* const a = unit_of_hold(run, first);
  const Unit* const b = unit_of_hold(run, second);
  if (a == b) return {};
  if (a == nullptr) return holder_that_never_asked(run, first, *b);
  if (b == nullptr) return holder_that_never_asked(run, second, *a);
  Cause cause{.anomaly = Anomaly::two_holders, .units = {a, b}};
  // What a request does to the key of several holders says nothing about one of them.
  const bool has_shared_key = std::ranges::any_of(run.record().beliefs, allows_several_holders);
  if (has_shared_key && run.log().grants.empty()) return {.units = {a, b}};
  if (explain_own_release(run, incident, cause) || explain_minority(run, second, *b, cause) ||
      explain_minority(run, first, *a, cause))
    return cause;
  if (explain_failed_write(run, first, second, *a, cause)) {
    // The rival may have removed the incomplete file.
    Cause removal = cause;
    if (explain_foreign_write(run, first, second.from, *a, removal)) {
      cause.marks = std::move(removal.marks);
      cause.units = std::move(removal.units);
    }
    return cause;
  }
  if (explain_failed_write(run, second, first, *b, cause)) return cause;
  // A simulated service knows how it ended a grant, but not what a client's own protocol means.
  const std::optional<Assumption> assumed = recorded.assumption;
  const bool is_recorded =
      incident.ended != nullptr && assumed != Assumption::found_and_taken_at_once;
  if (!is_recorded) {
    find_lock_gap(run, {a, first.from, first.to}, {b, second.from, second.to}, cause);
    // A change of the leader says more about a grant that the service has forgotten.
    if (cause.mechanism == Mechanism::forgotten && assumed == Assumption::survives_failover)
      return {};
    const bool is_explained = cause.mechanism != Mechanism::none ||
                              explain_race_for_lock(run, incident, cause) ||
                              explain_foreign_write(run, first, second.from, *a, cause) ||
                              explain_foreign_write(run, second, second.from, *b, cause);
    if (is_explained && cause.mechanism != Mechanism::expired) return cause;
  }
  const bool has_expired = cause.mechanism == Mechanism::expired ||
                           assumed == Assumption::work_fits_the_lease ||
                           assumed == Assumption::holder_learns_in_time;
  if (has_expired) explain_renewals(run, first, second.from, cause);
  if (cause.mechanism != Mechanism::none) return cause;
  cause.anomaly = Anomaly::unknown;
  for (const Unit* unit : cause.units) {
    for (const Event* event : unit->events) {
      const LockOperation* const acquire = operation_of(*event, LockOperation::Kind::acquire);
      if (!is_recorded && acquire != nullptr && acquire->succeeded) cause.marks[event];
    }
  }
  return cause;
}

}  // namespace lockstep::reports
