// W1: no accepted update is overwritten by one that had not seen it, and a counter ends as high as
// the increments that were acknowledged.
#include <fmt/format.h>

#include <algorithm>

#include "checker/properties/effects.hpp"
#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

bool is_claimed(const Case& judged) {
  return effects_guarded(judged) || undisturbed(judged) ||
         judged.scenario.resource == ResourcePolicy::compare_version;
}

void tell_section(const Case& judged, EvidenceList& story, const ResourceEvent& write) {
  if (const Belief* belief = belief_of(judged.record, write.access.section)) {
    story.believed(*belief);
  }
  if (const ResourceEvent* read = read_before(judged.record, write)) story.accessed(*read);
  story.accessed(write);
}

/// ": client-1's write of 3 came again ...", with what let it in; empty when no old write came.
/// `lost`: where it is known which writes met, it is one of them.
std::string how_a_copy_came(const Case& judged, EvidenceList& story,
                            const LostUpdate* lost = nullptr) {
  if (judged.scenario.resource != ResourcePolicy::same_store) return {};
  const auto copy = first_late_copy(judged.scenario, judged.record);
  if (!copy) return {};
  if (lost != nullptr && copy->write != lost->replaced && copy->write != lost->replacing) return {};
  story.did(*copy->sent);
  if (copy->released != nullptr) story.did(*copy->released);
  story.happened(*copy->grant);
  story.accessed(*copy->write);
  const std::string who = story.who(copy->write->process);
  if (copy->released == nullptr) {
    return fmt::format(
        ": {0}'s write of {1} at {2} was accepted although it had lost the lock at {3}. The "
        "service granted the lock to the same owner again at {4}, without a new request from {0}",
        who, copy->write->access.value, at_text(copy->write->at), at_text(copy->ended->at),
        at_text(copy->grant->at));
  }
  return fmt::format(
      ": {}'s write of {}, sent at {}, arrived again at {}, after the release. It was accepted "
      "because the same owner had acquired the lock again",
      who, copy->write->access.value, at_text(copy->sent->time), at_text(copy->write->at));
}

Verdict lost(const Case& judged, bool claimed, const LostUpdate& found) {
  const ResourceEvent& first = *found.replaced;
  const ResourceEvent& second = *found.replacing;
  claimed = claimed || within_lock_delay(judged, first) || within_lock_delay(judged, second);
  EvidenceList story(judged);
  tell_section(judged, story, first);
  tell_section(judged, story, second);
  const Belief* of_first = belief_of(judged.record, first.access.section);
  const Belief* of_second = belief_of(judged.record, second.access.section);
  std::string cause;
  bool first_is_stale = false;
  if (of_first != nullptr && of_second != nullptr && of_first->lock != of_second->lock) {
    claimed = false;  // nothing kept them apart
  } else if (of_first != nullptr && of_second != nullptr) {
    const Ledger ledger(judged.record);
    first_is_stale = is_staler(ledger, *of_first, *of_second);
    cause = first_is_stale ? story.how_it_came(ledger, *of_first, *of_second, first.at)
                           : story.how_it_came(ledger, *of_second, *of_first, second.at);
  }
  if (!cause.empty()) cause += ", and then ";
  std::string what;
  if (first.process == second.process && !judged.claims.service_told) {
    what = fmt::format(
        "{} wrote {} at {} and {} at {}, both based on version {}: its second write overwrote its "
        "first, and an update of {} is lost",
        story.who(first.process), first.access.value, at_text(first.at), second.access.value,
        at_text(second.at), second.access.based_on, second.access.resource);
  } else if (first_is_stale) {
    what = fmt::format(
        "{0}'s stale write of {1} at {2} was accepted between {3}'s read and write. {3}'s write of "
        "{4} at {5}, also based on version {6}, overwrote it: an update of {7} is lost",
        story.who(first.process), first.access.value, at_text(first.at), story.who(second.process),
        second.access.value, at_text(second.at), second.access.based_on, second.access.resource);
  } else {
    what = fmt::format(
        "{0}'s stale write of {1} at {2} overwrote {4}'s write of {5} at {6}. Both were based on "
        "version {3}, so {4}'s update of {7} is lost",
        story.who(second.process), second.access.value, at_text(second.at), second.access.based_on,
        story.who(first.process), first.access.value, at_text(first.at), second.access.resource);
  }
  what += how_a_copy_came(judged, story, &found);
  return violated(claimed, second.at, cause + what, std::move(story));
}

struct Count {
  std::int64_t acknowledged = 0;
  std::int64_t indeterminate = 0;
  const Op* last = nullptr;  // the last acknowledgement
};

/// Whether writes that were acknowledged then were committed too, as the release of their section
/// does it: its process's next.
OpType fate_of(const History& history, std::size_t write) {
  for (std::size_t i = write + 1; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process != history[write].process || op.f == "read" || op.f == "write") continue;
    if (op.f == "release" && op.type != OpType::invoke) return op.type;
  }
  return OpType::info;
}

Count committed_increments(const Record& record, const std::string& resource) {
  Count count;
  const History& history = record.history;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history[i].f != "write" || history[i].key != resource) continue;
    if (history[i].type != OpType::invoke) continue;
    const OpType fate = fate_of(history, i);
    if (fate == OpType::info) ++count.indeterminate;
    if (fate != OpType::ok) continue;
    ++count.acknowledged;
    count.last = &history[i];
  }
  return count;
}

/// What a client library sent twice may have been refused the second time, and done the first.
bool sends_again(const Scenario& scenario) {
  const Settings& lock = scenario.lock_settings;
  return scenario.resource == ResourcePolicy::same_store && lock.contains("retries") &&
         lock.number("retries") > 0;
}

Count increments(const Record& record, const std::string& resource, bool sent_again) {
  Count count;
  std::int64_t invoked = 0;
  for (const Op& op : record.history) {
    if (op.f != "write" || op.key != resource) continue;
    if (op.type == OpType::invoke) ++invoked;
    if (op.type == OpType::fail && !sent_again) --invoked;
    if (op.type != OpType::ok) continue;
    ++count.acknowledged;
    count.last = &op;
  }
  count.indeterminate = invoked - count.acknowledged;
  return count;
}

/// Each resource of the counter workload, by its last accepted event and the value it began with.
struct Counter {
  const ResourceEvent* last;
  std::int64_t began;
};

std::vector<Counter> counters(const Record& record) {
  std::vector<Counter> found;
  for (const ResourceEvent& event : record.resource) {
    if (!event.access.accepted) continue;
    const auto at = std::find_if(found.begin(), found.end(), [&](const Counter& counter) {
      return counter.last->access.resource == event.access.resource;
    });
    if (at == found.end()) {
      found.push_back({&event, event.access.write ? 0 : event.access.value});
    } else {
      at->last = &event;
    }
  }
  return found;
}

/// These workloads only increment, so the final value shows whether an update was lost.
bool counts_increments(const Scenario& scenario) {
  return scenario.workload == "counter" || scenario.workload == "session-store";
}

/// No lost update was found. That is a pass only if there was an update that could have been lost.
Verdict nothing_lost(const Case& judged, bool claimed) {
  const Record& record = judged.record;
  if (!anything_written(record)) return not_tested(claimed, nothing_written);
  const auto unclear = std::ranges::find(record.resource, true, &ResourceEvent::basis_unknown);
  if (unclear != record.resource.end()) {
    return unknown(
        claimed,
        fmt::format("{}'s write of {} to {} at {} may be based on an old read, which would lose an "
                    "update. To decide this, send the ETag that each write is based on in If-Match",
                    EvidenceList(judged).who(unclear->process), unclear->access.value,
                    unclear->access.resource, at_text(unclear->at)));
  }
  // The lock's own store does not report every read.
  const bool read = counts_increments(judged.scenario) ||
                    judged.scenario.resource == ResourcePolicy::same_store ||
                    std::ranges::any_of(record.resource, [](const ResourceEvent& event) {
                      return !event.access.write && event.access.accepted;
                    });
  return read ? holds(claimed, "no update was lost")
              : not_tested(claimed, "no write was based on a read");
}

/// Those who share a semaphore update the same thing at once by design.
bool applies(const Case& judged) {
  return judged.claims.permits == 1;
}

Verdict judge(const Case& judged) {
  const Record& record = judged.record;
  const bool claimed = is_claimed(judged);
  if (resource_log_missing(judged)) {
    return unknown(claimed, "accesses to the resource were not recorded");
  }
  if (const auto found = first_lost_update(record)) return lost(judged, claimed, *found);
  if (!counts_increments(judged.scenario)) return nothing_lost(judged, claimed);
  for (const Counter& counter : counters(record)) {
    const std::string& resource = counter.last->access.resource;
    const Count count = judged.claims.transactional
                            ? committed_increments(record, resource)
                            : increments(record, resource, sends_again(judged.scenario));
    const std::int64_t risen = counter.last->access.value - counter.began;
    if (risen >= count.acknowledged && risen <= count.acknowledged + count.indeterminate) continue;
    EvidenceList story(judged);
    story.accessed(*counter.last);
    if (count.last != nullptr) story.did(*count.last);
    const std::string how = how_a_copy_came(judged, story);
    return violated(
        claimed, counter.last->at,
        fmt::format("{} increased by {} in total, but {} increments were acknowledged{}{}",
                    counter.last->access.resource, risen, count.acknowledged,
                    count.indeterminate == 0
                        ? ""
                        : fmt::format(" and {} more may have happened", count.indeterminate),
                    how),
        std::move(story));
  }
  return nothing_lost(judged, claimed);
}

}  // namespace

Property properties::no_lost_update() {
  return {.name = "no-lost-update",
          .code = "W1",
          .summary = "no accepted update is overwritten by a write that is based on an older value",
          .question = Question::effect,
          .needs = "an exclusive lock",
          .applies = applies,
          .judge = judge};
}

}  // namespace lockstep
