#include "checker/usage/left_locks.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "checker/usage/lock_operations.hpp"
#include "checker/usage/refused_releases.hpp"
#include "checker/usage/stored_grants.hpp"
#include "core/interruptions.hpp"
#include "core/without_ids.hpp"

namespace lockstep {
namespace {

/// A lock that is free again within this time has kept nobody out who would notice.
constexpr Duration shortest_left_time = 1s;

/// A part of a grant in which its client reported no hold.
struct IdleTime {
  const Belief* after = nullptr;  // null at the start of the grant
  WorldTime from{};
  WorldTime to{};
  bool ends_with_hold = false;
};

bool has_reported_holds(const Record& record) {
  return record.events->grants_of_holds.empty() && !record.beliefs.empty();
}

/// The holds of each client, oldest first.
using HoldsByClient = std::map<std::string, std::vector<const Belief*>>;

HoldsByClient reported_holds_in(const Record& record) {
  HoldsByClient holds;
  if (!has_reported_holds(record)) return holds;
  for (const Belief& hold : record.beliefs)
    holds[record.processes.at(static_cast<std::size_t>(hold.process))].push_back(&hold);
  return holds;
}

std::vector<IdleTime> idle_times_of(const StoredGrant& grant, const HoldsByClient& holds) {
  std::vector<IdleTime> times;
  IdleTime next{.from = grant.from};
  if (const auto own = holds.find(grant.client()); own != holds.end()) {
    for (const Belief* hold : own->second) {
      if (hold->from >= grant.to) break;
      if (hold->to <= next.from) continue;
      if (hold->from > next.from) times.push_back({next.after, next.from, hold->from, true});
      next = {.after = hold, .from = hold->to};
    }
  }
  if (next.from < grant.to) times.push_back({next.after, next.from, grant.to});
  return times;
}

const LockOperation* operation_on(const std::string& lock, const Event& event) {
  const auto found = std::ranges::find(event.locks, lock, &LockOperation::lock);
  return found == event.locks.end() ? nullptr : &*found;
}

bool asks_for_release(const LockOperation* operation) {
  return operation != nullptr && (operation->kind == LockOperation::Kind::release ||
                                  operation->kind == LockOperation::Kind::remove);
}

/// These leave the client alive or let it clean up, and leave the store alone.
bool spares_store(std::string_view kind) {
  return interrupts_work(kind) || kind == FaultKindId::pause || kind == FaultKindId::sql_error ||
         kind == FaultKindId::http_error || kind == FaultKindId::connection_reset;
}

/// Checks one idle time of one grant.
class IdleTimeCheck {
 public:
  IdleTimeCheck(const Record& record, const StoredGrant& grant, IdleTime idle, Duration grace)
      : record_(record),
        log_(*record.events),
        grant_(grant),
        taken_by_(*grant.taken_by),
        confirmed_by_(log_.events[taken_by_.committed_by.value_or(taken_by_.index)]),
        idle_(idle),
        grace_(grace) {}

  std::optional<LeftLock> result() {
    const bool never_saw_the_reply =
        confirmed_by_.answered == never && !is_renewal() && idle_.after == nullptr;
    if (never_saw_the_reply || idle_.to > record_.ended_at || !has_given_it_up())
      return std::nullopt;
    const WorldTime since = idle_.from;
    for (const FaultSpan& fault : record_.faults) {
      if (hits_client(fault) && fault.kind != FaultKindId::sigint &&
          fault.from <= idle_.from + grace_)
        idle_.from = std::max(idle_.from, std::min(fault.to, record_.ended_at));
    }
    if (idle_.to - idle_.from < grace_ || has_excuse_in_faults() || has_excuse_in_requests())
      return std::nullopt;
    const Event* const refusal = first_refusal();
    // Without a lease in the requests, the lock may have ended in a way that they do not show.
    if (refusal == nullptr && grant_.expires == never && !is_used_again()) return std::nullopt;
    return LeftLock{.lock = grant_.lock(),
                    .taken_by = &taken_by_,
                    .hold = idle_.after,
                    .release = release_,
                    .refusal = refusal,
                    .was_restored = idle_.after == nullptr && is_renewal(),
                    .since = since,
                    .until = idle_.to,
                    .end = idle_.ends_with_hold ? LeftLock::End::next_hold : LeftLock::End::lease};
  }

 private:
  bool hits_client(const FaultSpan& fault) const {
    return std::ranges::count(fault.targets, grant_.client()) > 0;
  }

  /// A renewal that finds no lock may look like an acquire, but its client sent it as the holder.
  bool is_renewal() const {
    // A plain write in a transaction may be an acquire, which relies on an earlier check.
    return (grant_.operation->kind == LockOperation::Kind::renew && &confirmed_by_ == &taken_by_) ||
           (has_reported_holds(record_) &&
            std::ranges::any_of(record_.beliefs, [&](const Belief& hold) {
              return hold.from <= taken_by_.sent && taken_by_.sent < hold.to &&
                     hold.to <= grant_.from &&
                     record_.processes.at(static_cast<std::size_t>(hold.process)) ==
                         grant_.client();
            }));
  }

  bool has_given_it_up() {
    if (!has_reported_holds(record_)) return has_ended_its_request();
    if (idle_.after != nullptr) return idle_.after->end == BeliefEnd::released;
    // A client cannot know whether an acquire that it has cancelled got a lease. But it can wait
    // for its own thread, and close a session.
    const bool can_know = taken_by_.protocol == Protocol::file || is_renewal() ||
                          grant_.operation->scope == LockOperation::Scope::session;
    const bool was_answered = confirmed_by_.answered - taken_by_.sent <= longest_prompt_reply;
    return !is_still_acquiring() &&
           std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
             if (fault.kind != FaultKindId::timer_race || !hits_client(fault)) return false;
             // It knew of its grant, and gave up at a later request before it reported a hold.
             if (was_answered && fault.from >= confirmed_by_.answered)
               return fault.from <= confirmed_by_.answered + grace_ && !idle_.ends_with_hold;
             return can_know && fault.from <= grant_.from &&
                    taken_by_.sent - longest_prompt_reply <= fault.to;
           });
  }

  /// An application reports no holds, but none outlasts the request that it belongs to.
  bool has_ended_its_request() {
    if (!taken_by_.unit || is_renewal() ||
        confirmed_by_.answered - taken_by_.sent > longest_prompt_reply)
      return false;
    const Event& request = log_.events[*taken_by_.unit];
    if (request.protocol != Protocol::http) return false;
    WorldTime end = request.replied;
    for (const FaultSpan& fault : record_.faults) {
      if (!hits_client(fault) || fault.from > end || fault.to < taken_by_.sent) continue;
      if (fault.kind == FaultKindId::sigint || fault.from < confirmed_by_.answered) return false;
      if (fault.kind == FaultKindId::disconnect) end = fault.from;
    }
    idle_.from = std::max(idle_.from, end);
    return end < idle_.to;
  }

  /// A client may keep one lock while it waits for another.
  bool is_still_acquiring() const {
    const WorldTime at = idle_.from + grace_;
    bool is_open = false;
    for (const Op& op : record_.history) {
      if (op.time > at) break;
      if (op.f == "acquire" && op.process >= 0 &&
          record_.processes.at(static_cast<std::size_t>(op.process)) == grant_.client())
        is_open = op.type == OpType::invoke && op.time <= taken_by_.sent;
    }
    return is_open || std::ranges::any_of(log_.events, [&](const Event& event) {
             return event.client == grant_.client() && event.sent > taken_by_.sent &&
                    event.sent < idle_.to &&
                    operation_of(event, LockOperation::Kind::acquire) != nullptr &&
                    operation_on(grant_.lock(), event) == nullptr;
           });
  }

  bool has_excuse_in_faults() const {
    return std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      if (fault.from > idle_.from + grace_) return false;
      // A signal after the `releases` line may interrupt the release itself.
      if (fault.kind == FaultKindId::sigint && hits_client(fault) && fault.to >= taken_by_.sent)
        return idle_.after == nullptr || fault.from + delay_of_sigint >= idle_.after->to;
      // The fault of a server may have broken a connection that the client uses only much later.
      const bool hits_server = std::ranges::any_of(fault.targets, [&](const std::string& node) {
        return std::ranges::count(record_.processes, node) == 0;
      });
      return hits_server || (!spares_store(fault.kind) && fault.to >= taken_by_.sent);
    });
  }

  /// A failed statement of the work leaves the database there for the release.
  bool has_failed_client(const Event& event, bool is_work) const {
    return std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      const bool counts = fault.kind == FaultKindId::sql_error
                              ? !is_work
                              : fails_a_call(fault.kind) && fault.kind != FaultKindId::timer_race;
      return counts && hits_client(fault) && fault.from <= event.sent && event.sent <= fault.to;
    });
  }

  /// The script of a reentrant lock may only count down.
  bool is_release_script(const Event& event) const {
    return !event.script.empty() && std::ranges::any_of(log_.events, [&](const Event& other) {
      return other.script == event.script && other.shape == event.shape &&
             asks_for_release(operation_on(grant_.lock(), other));
    });
  }

  /// Whether the store failed the client, or the client only took its time. Also sets `release_`.
  bool has_excuse_in_requests() {
    bool was_slow = false;
    for (std::size_t i = taken_by_.index; i < log_.events.size(); ++i) {
      const Event& event = log_.events[i];
      if (event.client != grant_.client() || store_of(event, log_) != grant_.store) continue;
      const LockOperation* const operation = operation_on(grant_.lock(), event);
      if (event.sent > idle_.from + grace_) {
        if (operation != nullptr && operation->kind == LockOperation::Kind::acquire) break;
        if (asks_for_release(operation) && release_ == nullptr && event.sent >= idle_.to &&
            !idle_.ends_with_hold)
          return true;
        continue;
      }
      const bool is_work =
          operation == nullptr && (idle_.after == nullptr || event.sent < idle_.after->to);
      // A client that went on to hold the lock has got over the failures of its acquire.
      if (idle_.after != nullptr && event.sent < idle_.after->from) continue;
      if (has_failed_client(event, is_work) ||
          (asks_for_release(operation) && event.answered == never))
        return true;
      // Lockstep could not reproduce this script, so it may have freed the lock.
      if (!event.script.empty() && !event.is_observed && event.result.is_ok()) return true;
      if ((asks_for_release(operation) || is_release_script(event)) && event.sent >= grant_.from)
        release_ = &event;
      was_slow |= operation != nullptr && event.answered - event.sent > longest_prompt_reply;
    }
    // After a timeout, the client does not know whether it still has the lock.
    return was_slow && release_ == nullptr && idle_.after != nullptr;
  }

  /// Whether the client's next hold relies on the lock, because it has not acquired it again.
  bool is_used_again() const {
    return idle_.ends_with_hold && std::ranges::none_of(log_.events, [&](const Event& event) {
             const LockOperation* const operation = operation_on(grant_.lock(), event);
             return operation != nullptr && operation->succeeded && event.sent > idle_.from &&
                    event.sent < idle_.to && operation->kind != LockOperation::Kind::check;
           });
  }

  const Event* first_refusal() const {
    const auto found = std::ranges::find_if(log_.events, [&](const Event& event) {
      const LockOperation* const operation = operation_on(grant_.lock(), event);
      if (operation == nullptr || operation->kind != LockOperation::Kind::acquire ||
          event.client == grant_.client() || event.sent >= idle_.to ||
          store_of(event, log_) != grant_.store)
        return false;
      const bool was_refused = !operation->succeeded && event.answered != never;
      return (was_refused && event.sent >= idle_.from + grace_) ||
             (event.sent < idle_.from + grace_ && finished_at(event, log_) >= idle_.to);
    });
    return found == log_.events.end() ? nullptr : &*found;
  }

  const Record& record_;
  const EventLog& log_;
  const StoredGrant& grant_;
  const Event& taken_by_;
  const Event& confirmed_by_;  // its commit, whose reply tells the client that it has the lock
  IdleTime idle_;
  Duration grace_;
  const Event* release_ = nullptr;
};

/// A lock on several independent stores, such as Redlock, is taken only if most of them keep it.
bool is_on_most_stores(const LeftLock& left, const std::vector<StoredGrant>& all, Duration grace) {
  std::set<std::string> stores;
  std::set<std::string> keeping;
  for (const StoredGrant& one : all) {
    if (one.lock() != left.lock) continue;
    stores.insert(one.store);
    if (one.client() == left.taken_by->client && one.taken_by->sent <= left.since + grace &&
        one.to >= left.since + grace)
      keeping.insert(one.store);
  }
  return keeping.size() * 2 > stores.size();
}

/// Whether the client changed other data than its locks during a hold of this grant.
bool has_worked_under(const StoredGrant& grant, const Record& record, const HoldsByClient& holds) {
  const std::vector<IdleTime> idle = idle_times_of(grant, holds);
  const bool has_ended = !idle.empty() && idle.back().after != nullptr;
  const WorldTime end = has_ended ? idle.back().from : grant.to;
  const std::deque<Event>& events = record.events->events;
  for (std::size_t i = grant.taken_by->index; i < events.size() && events[i].sent <= end; ++i) {
    if (events[i].client == grant.client() && operation_on(grant.lock(), events[i]) == nullptr &&
        may_change(events[i]))
      return true;
  }
  return false;
}

/// A design may keep its lock after the work, to prevent a repetition. But none keeps it only when
/// there was nothing to do: that is a return before the release. Locks with one lease probably
/// come from the same code, even if their names differ.
bool has_returned_early(const StoredGrant& grant, const std::vector<StoredGrant>& all,
                        const Record& record, const HoldsByClient& holds) {
  return !holds.empty() && !has_worked_under(grant, record, holds) &&
         std::ranges::any_of(all, [&](const StoredGrant& other) {
           return other.end == StoredGrant::End::released &&
                  other.operation->lease == grant.operation->lease &&
                  has_worked_under(other, record, holds);
         });
}

}  // namespace

bool keeps_by_design(const Record& record, const std::string& lock) {
  if (!record.events) return false;
  const HoldsByClient holds = reported_holds_in(record);
  const std::vector<StoredGrant> grants = stored_grants_in(record);
  return std::ranges::any_of(grants, [&](const StoredGrant& grant) {
    return without_ids(grant.lock()) == without_ids(lock) &&
           (grant.end == StoredGrant::End::expired || grant.end == StoredGrant::End::taken_over) &&
           !has_returned_early(grant, grants, record, holds);
  });
}

void learn_releases(const Record& record, ProgramRun& programs) {
  if (!record.events || record.beliefs.empty()) return;
  const HoldsByClient holds = reported_holds_in(record);
  const std::vector<StoredGrant> grants = stored_grants_in(record);
  std::map<std::string, Duration> longest;  // of the released grants of each lock
  Duration idle{};
  for (const StoredGrant& grant : grants) {
    if (grant.end != StoredGrant::End::released) continue;
    Duration& length = longest[without_ids(grant.lock())];
    length = std::max(length, grant.to - grant.taken_by->sent);
    for (const IdleTime& time : idle_times_of(grant, holds))
      idle = std::max(idle, time.to - time.from);
  }
  for (const StoredGrant& grant : grants) {
    const auto known = longest.find(without_ids(grant.lock()));
    if (known == longest.end() || grant.end == StoredGrant::End::released) continue;
    const bool may_be_in_use = grant.end == StoredGrant::End::unseen &&
                               record.ended_at - grant.taken_by->sent <= 2 * known->second + 1s;
    if (!may_be_in_use && !has_returned_early(grant, grants, record, holds)) longest.erase(known);
  }
  if (longest.empty() && has_reported_holds(record)) {
    for (const std::string& lock : locks_released_by_writes(record)) longest[lock];
  }
  programs.released_locks.clear();
  for (const auto& [lock, length] : longest) {
    const bool is_printable =
        std::ranges::all_of(lock, [](char c) { return c >= ' ' && c <= '~'; });
    if (is_printable && std::ranges::count(programs.plain_keys, lock) == 0)
      programs.released_locks.push_back(lock);
  }
  programs.release_time =
      programs.released_locks.empty() ? 0s : std::chrono::ceil<std::chrono::milliseconds>(idle);
}

std::optional<LeftLock> find_left_lock(const Record& record, const ProgramRun& programs) {
  const Duration grace = shortest_left_time + 2 * programs.release_time;
  const HoldsByClient holds = reported_holds_in(record);
  const std::vector<StoredGrant> grants = stored_grants_in(record);
  for (const StoredGrant& grant : grants) {
    if (std::ranges::count(programs.released_locks, without_ids(grant.lock())) == 0) continue;
    for (const IdleTime& idle : idle_times_of(grant, holds)) {
      const bool is_late_release = grant.end == StoredGrant::End::released && !idle.ends_with_hold;
      if (is_late_release || idle.to - idle.from < grace) continue;
      std::optional<LeftLock> left = IdleTimeCheck(record, grant, idle, grace).result();
      if (left && is_on_most_stores(*left, grants, grace) &&
          (!record.faults.empty() || has_returned_early(grant, grants, record, holds)))
        return left;
    }
  }
  if (record.faults.empty() || !has_reported_holds(record)) return std::nullopt;
  return find_refused_release(record, programs.released_locks, grace);
}

}  // namespace lockstep
