#include "harness/assess/status/grant_evidence.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "checker/usage/checked_objects.hpp"
#include "core/datagram_log.hpp"
#include "core/fault_kinds.hpp"

namespace lockstep::assess {
namespace {

const std::string& holder_of(const ObservedGrant& grant, const EventLog& log) {
  return log.events[grant.hold.acquire].client;
}

bool belongs_to(const ObservedGrant& grant, const Belief& belief, const Record& record) {
  return record.processes.at(static_cast<std::size_t>(belief.process)) ==
             holder_of(grant, *record.events) &&
         grant.from <= belief.from && belief.from <= grant.to;
}

bool uses_checked_data(const ObservedGrant& grant, const EventLog& log,
                       const std::set<std::string>& checked) {
  // A key that is never released is a marker, and the work follows it at once.
  const WorldTime end = grant.hold.release ? grant.to : std::min(grant.to, grant.from + 1s);
  for (std::size_t i = grant.hold.acquire; i < log.events.size() && log.events[i].sent <= end;
       ++i) {
    const Event& event = log.events[i];
    if (event.client != holder_of(grant, log)) continue;
    const auto is_checked = [&](const DataAccess& one) { return checked.contains(one.object); };
    if (std::ranges::any_of(event.accesses, is_checked) || !is_data_store(event.protocol)) {
      return true;
    }
  }
  return false;
}

bool has_expired(const ObservedGrant& grant, WorldTime by) {
  return (grant.hold.loss == GrantLoss::expired || grant.end == BeliefEnd::deadline) &&
         grant.hold.lost_at <= by;
}

}  // namespace

bool reports_holds(const Record& record) {
  return !record.beliefs.empty() &&
         origin_of(record.beliefs.front(), record) == HoldOrigin::reported;
}

const ObservedGrant* grant_of(const Belief& belief, const Record& record) {
  if (!record.events) return nullptr;
  const EventLog& log = *record.events;
  if (!reports_holds(record))
    return &log.grants.at(
        log.grants_of_holds.at(static_cast<std::size_t>(&belief - record.beliefs.data())));
  const auto newest =
      std::find_if(log.grants.rbegin(), log.grants.rend(), [&](const ObservedGrant& grant) {
        return grant.origin != HoldOrigin::guessed_key && belongs_to(grant, belief, record);
      });
  return newest == log.grants.rend() ? nullptr : &*newest;
}

std::vector<const ObservedGrant*> guarding_grants(const Record& record, GrantChoice choice) {
  std::vector<const ObservedGrant*> guarding;
  if (!record.events) return guarding;
  std::vector<const ObservedGrant*> others;
  const std::set<std::string> checked = checked_objects(*record.events);
  const bool has_reports = reports_holds(record);
  // A key that nobody ever releases is a marker, which a client may set just before its hold.
  std::set<std::string> released;
  for (const ObservedGrant& grant : record.events->grants) {
    if (grant.hold.release || grant.scope != LockOperation::Scope::key)
      released.insert(grant.method);
  }
  for (const ObservedGrant& grant : record.events->grants) {
    if (grant.origin == HoldOrigin::guessed_key && choice != GrantChoice::with_guesses) continue;
    const auto is_its_hold = [&](const Belief& belief) {
      return belongs_to(grant, belief, record);
    };
    if (has_reports
            ? released.contains(grant.method) && std::ranges::any_of(record.beliefs, is_its_hold)
            : checked.empty() || uses_checked_data(grant, *record.events, checked)) {
      guarding.push_back(&grant);
    } else if (!has_reports && grant.hold.release &&
               grant.scope != LockOperation::Scope::transaction) {
      others.push_back(&grant);
    }
  }
  // Invariants about other data must not hide the only lock.
  return guarding.empty() && choice != GrantChoice::of_checked_data ? others : guarding;
}

bool lease_ran_out(const Record& record, const Verdict& violation, const LockType& type) {
  const WorldTime at = violation.at.value_or(record.ended_at);
  const Breach& breach = violation.breach;
  const auto takes_part = [&](const Belief& belief) {
    return !breach.first || &belief == &record.beliefs.at(*breach.first) ||
           (breach.second && &belief == &record.beliefs.at(*breach.second));
  };
  if (type.hides_grants) {
    // A lease starts shortly before the program reports its hold, and libraries subtract a margin.
    return std::ranges::any_of(record.beliefs, [&](const Belief& belief) {
      return takes_part(belief) && std::min(belief.to, at) - belief.from >= type.lease * 9 / 10;
    });
  }
  const std::vector<const ObservedGrant*> grants =
      guarding_grants(record, breach.first ? GrantChoice::locks : GrantChoice::of_checked_data);
  return std::ranges::any_of(grants, [&](const ObservedGrant* grant) {
    if (!has_expired(*grant, at)) return false;
    if (breach.first) {
      return std::ranges::any_of(record.beliefs, [&](const Belief& belief) {
        return takes_part(belief) && belongs_to(*grant, belief, record);
      });
    }
    // Losing a lock that nobody else took explains nothing.
    return std::ranges::any_of(grants, [&](const ObservedGrant* other) {
      return other->lock == grant->lock && other->from > grant->from && other->from < grant->to;
    });
  });
}

bool kept_grant_during(const FaultSpan& fault, const Record& record) {
  if (fault.kind != FaultKindId::pause || !record.events) return false;
  const auto was_lost = [](const ObservedGrant& grant) {
    return grant.origin != HoldOrigin::guessed_key && grant.hold.release &&
           grant.hold.loss != GrantLoss::none;
  };
  return std::ranges::none_of(record.events->grants, was_lost) &&
         std::ranges::any_of(guarding_grants(record, GrantChoice::of_checked_data),
                             [&](const ObservedGrant* grant) {
                               const bool shows_end = grant->hold.lease > 0s ||
                                                      grant->scope == LockOperation::Scope::session;
                               return shows_end && grant->hold.release &&
                                      holder_of(*grant, *record.events) == fault.targets.front() &&
                                      grant->from <= fault.from && grant->to >= fault.to;
                             });
}

bool waited_out_lease(const Record& record, const Verdict& violation, const LockType& type) {
  const std::optional<std::size_t> first = violation.breach.first;
  if (!type.hides_grants || !type.lease_is_known || !first || !record.events) return false;
  const Belief& hold = record.beliefs.at(*first);
  const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
  WorldTime last_change{};
  for (const Event& event : record.events->events) {
    if (event.sent > hold.from) break;
    // A ping or a keep-alive renews a session.
    const bool renews = is_coordination(event.protocol) && event.action != Event::Action::received;
    if (event.client == holder && (may_change(event) || renews)) last_change = event.sent;
  }
  return hold.from - last_change >= type.lease / 2 &&
         violation.at.value_or(hold.from) - last_change >= type.lease * 9 / 10;
}

bool overlaps_within_lease(const Record& record, const Verdict& violation, const LockType& type) {
  const Breach& breach = violation.breach;
  if (!breach.first || !breach.second || !record.events) return false;
  const Belief& hold = record.beliefs.at(*breach.first);
  const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
  // An acquisition may take several requests, with failed ones between them.
  WorldTime begin = hold.from;
  for (const Event& event : std::views::reverse(record.events->events)) {
    if (event.sent > hold.from || event.client != holder || !may_change(event)) continue;
    if (begin - event.sent > type.tolerated_delay) break;
    begin = event.sent;
  }
  return record.beliefs.at(*breach.second).from - begin <= type.tolerated_delay;
}

bool overlaps_within_first_lease(const Record& record, const Verdict& violation,
                                 const LockType& type) {
  const Breach& breach = violation.breach;
  if (!breach.first || !breach.second || !has_datagrams(record)) return false;
  const Belief& hold = record.beliefs.at(*breach.first);
  WorldTime begin = record.datagrams->sent.front().at;
  for (const Belief& earlier : record.beliefs) {
    if (earlier.process == hold.process && earlier.to <= hold.from)
      begin = std::max(begin, earlier.from);
  }
  const Duration shortest_lease =
      type.lease_is_known ? (type.lease - type.lease_error) * 9 / 10 : type.tolerated_delay;
  return record.beliefs.at(*breach.second).from - begin < shortest_lease;
}

bool awaits_expiry(const Record& record) {
  if (!record.events) return false;
  const auto& grants = record.events->grants;
  if (!grants.empty() && grants.back().end == BeliefEnd::crashed &&
      grants.back().from + grants.back().hold.lease > record.ended_at)
    return true;
  // A grant also stays until it expires if a fault took away its reply or its release.
  std::map<std::string_view, std::string_view> owners;  // of the grants that outlast the run
  bool is_refused = false;
  for (const Event& event : record.events->events) {
    for (const LockOperation& one : event.locks) {
      const auto owner = owners.find(one.lock);
      const bool is_open = owner != owners.end();
      if (one.kind == LockOperation::Kind::acquire && !one.succeeded && event.result.is_ok()) {
        is_refused = is_open;
      } else if (one.kind == LockOperation::Kind::acquire && !event.result.is_error()) {
        if (event.sent <= record.healed_at && event.sent + one.lease > record.ended_at) {
          owners[one.lock] = event.client;
        } else if (one.succeeded) {
          owners.erase(one.lock);
        }
      } else if (is_open && one.succeeded && owner->second == event.client &&
                 (one.kind == LockOperation::Kind::release ||
                  one.kind == LockOperation::Kind::remove)) {
        owners.erase(owner);
      }
    }
  }
  return is_refused;
}

bool lost_grant_to_clock_jump(const Record& record, const Verdict& violation) {
  const auto jump = std::ranges::find_if(record.faults, [&](const FaultSpan& fault) {
    return fault.kind == FaultKindId::clock_jump &&
           std::ranges::count(record.processes, fault.targets.front()) > 0;
  });
  if (jump == record.faults.end()) return false;
  std::map<std::pair<std::string, std::int64_t>, WorldTime> extended;  // by lock and holder
  for (const ServiceEvent& event : record.service) {
    if (event.at > violation.at.value_or(never)) break;
    WorldTime& since = extended[{event.lock, event.holder}];
    if (event.change == GrantChange::granted || event.change == GrantChange::renewed)
      since = event.at;
    if (event.change == GrantChange::expired && event.at >= jump->from &&
        event.at - since < record.grant_timeout * 99 / 100)
      return true;
  }
  return false;
}

bool was_renewed_by_waiter(const Record& record, const Verdict& violation) {
  const auto renewal = std::ranges::find_if(record.service, [&](const ServiceEvent& event) {
    return event.at == violation.at && event.change == GrantChange::renewed;
  });
  return renewal != record.service.end() &&
         std::ranges::none_of(record.beliefs, [&](const Belief& hold) {
           return hold.process == renewal->by && hold.from <= renewal->at && renewal->at <= hold.to;
         });
}

}  // namespace lockstep::assess
