#include "checker/usage/lock_data.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "checker/usage/holders.hpp"
#include "checker/usage/lock_operations.hpp"
#include "checker/usage/lock_use.hpp"
#include "checker/work/units.hpp"
#include "core/row_stores.hpp"
#include "core/sorting.hpp"

namespace lockstep {
namespace {

using Names = std::set<std::string>;

/// A program sends its release this soon after its `releases` line.
constexpr Duration time_to_release = 50ms;

/// After NOSCRIPT, a client loads the script and repeats its request.
bool is_program_request(const Event& event, const EventLog& log) {
  return event.result.code != "NOSCRIPT" && log.is_from_application(event) &&
         event.protocol != Protocol::output && !is_preamble(event) && event.server != "resource";
}

/// With their IDs, unlike data_of.
Names objects_of(const Event& event) {
  Names objects;
  for (const DataAccess& access : event.accesses) objects.insert(access.object);
  for (const LockOperation& lock : event.locks) objects.insert(lock.lock);
  return objects;
}

bool have_common_name(const Names& one, const Names& other) {
  return std::ranges::any_of(one, [&](const std::string& name) { return other.contains(name); });
}

/// When this holder's previous hold ended, or else when its process started.
WorldTime start_of_turn(const Belief& hold, const Record& record) {
  WorldTime start{};
  const std::string& client = client_of(hold, record);
  for (const NodeSpan& span : record.nodes) {
    if (span.node == client && span.from <= hold.from && span.state != "up" &&
        span.state != "paused")
      start = span.from;
  }
  for (const Belief& other : record.beliefs) {
    const bool is_own = other.holder == hold.holder && client_of(other, record) == client;
    if (is_own && other.to <= hold.from && &other != &hold) start = std::max(start, other.to);
  }
  return start;
}

/// Selects the requests on the data of one lock.
class DataFilter {
 public:
  DataFilter(const Record& record, const std::vector<const Belief*>& holds, const Event* request)
      : log_(*record.events) {
    for (const Belief* hold : holds) {
      const auto number = static_cast<std::size_t>(hold - record.beliefs.data());
      if (log_.grants_of_holds.empty()) {
        add_turn(*hold, record);
      } else {
        add(log_.events[log_.grants.at(log_.grants_of_holds.at(number)).hold.acquire]);
      }
      locks_.insert(hold->lock);
    }
    if (request != nullptr) add(*request);
    if (log_.grants_of_holds.empty()) uses_ = learn_lock_uses(record, log_);
    for (const auto& [lock, use] : uses_) {
      if (locks_.contains(lock) || uses_.size() == 1)
        data_.insert(use.data.begin(), use.data.end());
    }
    has_other_locks_ = std::ranges::any_of(
        record.beliefs, [&](const Belief& one) { return !locks_.contains(one.lock); });
  }

  bool selects(const Event& event) const {
    if (!is_program_request(event, log_) || !have_common_name(data_of(event), data_)) return false;
    if (!has_other_locks_) return true;
    if (const std::string* const lock = lock_attempted_by(event, uses_))
      return locks_.contains(*lock);
    const Names objects = objects_of(event);
    return objects.empty() || have_common_name(objects, objects_);
  }

 private:
  void add(const Event& event) {
    data_.merge(data_of(event));
    objects_.merge(objects_of(event));
  }

  /// A takeover may change data that no ordinary turn uses.
  void add_turn(const Belief& hold, const Record& record) {
    const std::string& client = client_of(hold, record);
    const WorldTime start = start_of_turn(hold, record);
    for (const Event& event : log_.events) {
      if (event.client != client || event.sent < start || event.sent > hold.from ||
          !is_program_request(event, log_))
        continue;
      objects_.merge(objects_of(event));
      if (may_change(event)) add(event);
    }
  }

  const EventLog& log_;
  LockUses uses_;
  Names locks_;
  Names data_;     // without IDs
  Names objects_;  // with IDs, which distinguish this lock from others of its kind
  bool has_other_locks_ = false;
};

const ObservedGrant* grant_during(const Belief& hold, const Record& record) {
  const EventLog& log = *record.events;
  const auto found = std::ranges::find_if(std::views::reverse(log.grants), [&](const auto& grant) {
    return log.events[grant.hold.acquire].client == client_of(hold, record) &&
           grant.from <= hold.from && grant.to > hold.from && !grant.is_shared;
  });
  return found == log.grants.rend() ? nullptr : &*found;
}

}  // namespace

bool is_change(const Event& request) {
  // A store's error over HTTP may hide a write that took effect.
  const bool has_failed = request.result.is_error() && !is_http_store(request.protocol);
  if (has_failed || request.action == Event::Action::received) return false;
  // The events count a listing as a write, so that it can be an attempt at a lock in that
  // directory.
  if (request.protocol == Protocol::file && request.name == "GETDENTS64") return false;
  if (request.protocol == Protocol::unknown || !request.is_observed || !request.is_understood)
    return true;
  const bool locks = std::ranges::any_of(request.locks, [](const LockOperation& lock) {
    return lock.succeeded && lock.kind != LockOperation::Kind::check;
  });
  return locks || std::ranges::any_of(request.accesses, [](const DataAccess& access) {
           return access.writes() && access.has_effect;
         });
}

bool is_same_kind(const Event& one, const Event& other) {
  return one.shape == other.shape && one.script == other.script && one.server == other.server;
}

LockData::LockData(const Record& record, const std::vector<const Belief*>& holds,
                   const Event* request)
    : record_(record) {
  const DataFilter filter(record, holds, request);
  std::set<std::size_t> transactions;
  for (const Event& event : record.events->events) {
    const bool ends_transaction =
        has_rows(event.protocol) && event.transaction &&
        transactions.contains(*event.transaction) &&
        (event.action == Event::Action::commit || event.action == Event::Action::rollback);
    if (!ends_transaction && !filter.selects(event)) continue;
    requests_.push_back(&event);
    if (event.transaction) transactions.insert(*event.transaction);
  }
  sort_stably_by(requests_, [](const Event* event) { return time_of(*event); });
}

Requests LockData::sent_before(const Belief& hold, WorldTime since) const {
  const std::string& client = client_of(hold, record_);
  Requests own;
  std::ranges::copy_if(requests_, std::back_inserter(own), [&](const Event* event) {
    return event->client == client && event->sent >= since && event->sent <= hold.from &&
           (event->answered <= hold.from || event->answered == never ||
            origin_of(hold, record_) != HoldOrigin::reported);
  });
  // The requests of another thread or task that holds the lock are not this one's.
  for (const Belief& other : record_.beliefs) {
    if (&other >= &hold || other.to <= hold.from || client_of(other, record_) != client) continue;
    // One request may grant several locks, or several permits.
    if (other.lock != hold.lock || (hold.permits > 1 && hold.from - other.from < 1ms)) continue;
    const Event* const theirs = admission_of(other);
    std::erase_if(own, [&](const Event* event) {
      return theirs != nullptr && event->sender == theirs->sender &&
             event->index <= theirs->index &&
             (event == theirs || event->connection == theirs->connection);
    });
  }
  return own;
}

Requests LockData::lead_up_to(const Belief& hold) const {
  const WorldTime start = start_of_turn(hold, record_);
  const Event* const admission = admission_of(hold);
  Requests lead_up;
  for (const Event* event : sent_before(hold, start) | std::views::reverse) {
    const bool is_release =
        event->sent < start + time_to_release && release_of(*event, {}) != nullptr;
    if (is_release && event != admission) break;
    if (!hold.holder.empty() && admission != nullptr && event->sender != admission->sender)
      continue;
    const auto repeats_it = [&](const Event* later) {
      return is_same_kind(*later, *event) && is_change(*later) == is_change(*event);
    };
    if (std::ranges::none_of(lead_up, repeats_it)) lead_up.insert(lead_up.begin(), event);
  }
  return lead_up;
}

const Event* LockData::admission_of(const Belief& hold) const {
  const EventLog& log = *record_.events;
  if (!log.grants_of_holds.empty()) {
    const auto number = static_cast<std::size_t>(&hold - record_.beliefs.data());
    return &log.events[log.grants.at(log.grants_of_holds.at(number)).hold.acquire];
  }
  Requests own = sent_before(hold, start_of_turn(hold, record_));
  // A leader keeps its lease from one hold to the next.
  if (own.empty()) own = sent_before(hold, {});
  // Other requests may come between the lock's own and the `holds` line.
  const auto attempt = std::ranges::find_if(std::views::reverse(own), [](const Event* event) {
    return operation_of(*event, LockOperation::Kind::acquire) != nullptr ||
           operation_of(*event, LockOperation::Kind::renew) != nullptr;
  });
  // A refusal may come between the grant and the `holds` line: that of another thread or task, or
  // the late vote of a server that the majority did not need.
  const ObservedGrant* const grant = grant_during(hold, record_);
  if (grant != nullptr && attempt != own.rend() && !is_change(**attempt) &&
      operation_of(**attempt, LockOperation::Kind::acquire, grant->key) != nullptr) {
    const Event* const acquire = &log.events[grant->hold.acquire];
    if (std::ranges::count(own, acquire) > 0) return acquire;
  }
  const auto last = std::ranges::find_if(std::views::reverse(own), [&](const Event* event) {
    return attempt == own.rend() || !is_change(**attempt) || event == *attempt;
  });
  return last == own.rend() ? nullptr : *last;
}

bool grants_agree_with_holds(const Record& record) {
  if (!record.events->grants_of_holds.empty()) return true;
  const WorldTime first_fault = record.faults.empty() ? never : record.faults.front().from;
  std::map<std::string, const Belief*> previous;  // by lock
  for (const Belief& hold : record.beliefs) {
    if (hold.from >= first_fault) break;
    const Belief* const earlier = std::exchange(previous[hold.lock], &hold);
    if (earlier == nullptr || earlier->to > hold.from || allows_several_holders(hold)) continue;
    const ObservedGrant* const first = grant_during(*earlier, record);
    const ObservedGrant* const second = grant_during(hold, record);
    if (first != nullptr && second != nullptr && first != second && first->lock == second->lock &&
        first->to > hold.from && first->hold.loss == GrantLoss::none)
      return false;
  }
  return true;
}

}  // namespace lockstep
