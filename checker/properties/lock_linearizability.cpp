// P5: the clients' acquires and releases of a lock, with the expiries that the service reports as
// actions of its own, are linearizable as a mutex with owners and leases (lease_mutex.hpp).
//
// Only expiry is a lease's right: a grant that was evicted, forgotten or released by another is
// still held here, and an acquire that succeeds meanwhile cannot be explained.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "checker/properties/lease_mutex.hpp"
#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

constexpr std::uint64_t most_steps = 2'000'000;
constexpr std::string_view it_fits =
    "acquires and releases are linearizable as a mutex with leases";

/// What took the holder's grant away although no lease had expired, up to `until`; told.
std::string taken_away(const Record& record, EvidenceList& story, const Operation& holder,
                       const std::string& lock, WorldTime until) {
  std::string told;
  const WorldTime since =
      holder.completed != nullptr ? holder.completed->time : holder.invoked->time;
  for (const ServiceEvent& event : record.service) {
    if (event.at < since || event.at > until) continue;
    if (event.lock != lock || event.owner != holder.owner()) continue;
    if (event.change == GrantChange::granted) told.clear();  // read back from its disk
    const bool foreign = event.change == GrantChange::released && event.by != event.holder;
    if (foreign) {
      told += fmt::format(" (the service let {} release it at {})", story.by_whom(event),
                          at_text(event.at));
    } else if (event.change == GrantChange::evicted || event.change == GrantChange::forgotten) {
      told +=
          fmt::format(" ({} {} it at {})", event.server,
                      event.change == GrantChange::evicted ? "evicted" : "lost", at_text(event.at));
    } else {
      continue;
    }
    story.happened(event);
  }
  return told;
}

Verdict not_linearizable(const Case& judged, bool claimed, const LeaseFinding& found) {
  EvidenceList story(judged);
  const Op& stuck = *found.stuck->completed;
  story.did(stuck);
  std::string held = "is free";
  if (found.holder != nullptr) {
    const Op& since =
        found.holder->completed != nullptr ? *found.holder->completed : *found.holder->invoked;
    story.did(since);
    held = fmt::format("is held by {} (op {}) within its lease{}", story.who(since.process),
                       since.index,
                       taken_away(judged.record, story, *found.holder, found.lock, stuck.time));
  }
  std::string what = fmt::format(
      "{}'s {} at {} (op {}) is not possible in any order: at that time, {} {}",
      story.who(stuck.process), stuck.f, at_text(stuck.time), stuck.index, found.lock, held);
  return violated(claimed, stuck.time, std::move(what), std::move(story));
}

bool applies(const Case& judged) {
  const bool exclusive = judged.claims.permits == 1 && !judged.claims.readers;
  // Only a run shows whether the servers of a cluster report their grants.
  return exclusive && (judged.claims.knows_owners || !judged.record.cluster.groups.empty());
}

/// Under a lock whose release commits all that was done, a grant that a server forgot has simply
/// ended: nothing of its transaction is left.
Record with_forgotten_as_ended(Record record) {
  for (ServiceEvent& event : record.service) {
    if (event.change == GrantChange::forgotten) event.change = GrantChange::expired;
  }
  return record;
}

/// Where who asks sweeps out the leases that are over, a late copy of the holder's own acquire may
/// be what ends its grant. Nobody had called release then: it has expired.
Record with_own_sweeps_as_expired(Record record, Duration lease) {
  using Grant = std::pair<std::string, std::string>;  // lock, owner
  std::map<Grant, WorldTime> given_back;
  for (const Op& op : record.history) {
    if (op.f == "release" && op.type == OpType::invoke)
      given_back.try_emplace({op.key, op.owner}, op.time);
  }
  std::map<Grant, WorldTime> begun;
  for (ServiceEvent& event : record.service) {
    const Grant grant(event.lock, event.owner);
    if (event.change == GrantChange::granted || event.change == GrantChange::renewed) {
      begun[grant] = event.at;
    }
    if (event.change != GrantChange::released || event.by != event.holder) continue;
    const auto call = given_back.find(grant);
    const bool called = call != given_back.end() && call->second <= event.at;
    if (!called && event.at - begun[grant] >= lease) event.change = GrantChange::expired;
  }
  return record;
}

bool forgot_any(const Record& record) {
  return std::any_of(record.service.begin(), record.service.end(), [](const ServiceEvent& event) {
    return event.change == GrantChange::forgotten;
  });
}

/// A client library that sends its commands again may take a lock for somebody who had it before,
/// and who has lost it since. No lock that takes a lease in one command can promise that this fits.
bool taken_by_a_late_copy(const Case& judged) {
  const Settings& lock = judged.scenario.lock_settings;
  if (!lock.contains("retries") || lock.number("retries") == 0) return false;
  std::set<std::pair<std::string_view, std::string_view>> ended;  // owners, and what they had
  for (const ServiceEvent& event : judged.record.service) {
    const std::pair<std::string_view, std::string_view> name(event.owner, event.lock);
    if (event.change == GrantChange::expired) ended.insert(name);
    if (event.change == GrantChange::granted && ended.contains(name)) return true;
  }
  return false;
}

Verdict history_fits(const Record& record, bool claimed) {
  const bool acquired = std::ranges::any_of(
      record.history, [](const Op& op) { return op.type == OpType::ok && op.f == "acquire"; });
  return acquired ? holds(claimed, std::string(it_fits)) : not_tested(claimed, nobody_held);
}

Verdict judge_record(const Case& judged) {
  const Record& record = judged.record;
  const bool claimed = judged.claims.exclusion;
  const auto operations = operations_of(record.history);
  if (!operations) return unknown(claimed, "invalid history: " + operations.error().text);
  if (fits_at_a_glance(record)) return history_fits(record, claimed);
  const LeaseFinding found = search_leases(record, *operations, judged.lease, most_steps);
  if (found.status == Status::holds) return history_fits(record, claimed);
  if (found.status == Status::unknown) {
    return unknown(claimed,
                   fmt::format("the search reached its limit after {} steps", found.steps));
  }
  if (judged.claims.expires && judged.lease > Duration::zero()) {
    const Record swept = with_own_sweeps_as_expired(record, judged.lease);
    const LeaseFinding again = search_leases(swept, *operations, judged.lease, most_steps);
    if (again.status == Status::holds) return history_fits(record, claimed);
  }
  if (record.service.empty()) {
    return unknown(claimed, std::string(no_service_log) + ", so leases may have expired");
  }
  return not_linearizable(judged, claimed && !taken_by_a_late_copy(judged), found);
}

Verdict judge(const Case& judged) {
  if (!judged.claims.knows_owners) return not_tested(false, "the servers reported no grants");
  if (!judged.claims.transactional || !forgot_any(judged.record)) {
    return judge_record(judged);
  }
  const Record ended = with_forgotten_as_ended(judged.record);
  const Case as_ended{judged.scenario, ended, judged.claims, judged.liveness_bound};
  return judge_record(as_ended);
}

}  // namespace

Property properties::lock_linearizability() {
  return {
      .name = "linearizable",
      .code = "P5",
      .summary =
          "acquires, releases and expirations are linearizable as a mutex with owners and leases",
      .question = Question::service,
      .needs = "an exclusive lock whose service tracks the owner",
      .applies = applies,
      .judge = judge};
}

}  // namespace lockstep
