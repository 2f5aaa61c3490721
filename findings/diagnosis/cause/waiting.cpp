// Finds what a stuck client waits for: its last request, the lock's holder, and what that one does.
#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "checker/usage/lock_data.hpp"
#include "checker/usage/lock_use.hpp"
#include "checker/work/rows.hpp"
#include "findings/diagnosis/cause/lock_gap.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

using WaitKind = LockOperation::Kind;

constexpr std::size_t longest_quote = 120;
/// A request and its clean-up take less than this.
constexpr Duration in_flight = 1s;

/// The lock that the event asked for and did not get; null if there is none.
const LockOperation* denied_lock(const Event& event) {
  const LockOperation* const lock = operation_of(event, WaitKind::acquire);
  return lock != nullptr && !lock->succeeded ? lock : nullptr;
}

/// A server fails a statement at once, unless it has waited for a lock.
bool has_timed_out(const Event& event) {
  return is_sql(event.protocol) && event.result.is_error() && event.replied - event.sent > 50ms;
}

bool renews(const Event& event, const std::string& lock) {
  const LockOperation* const renewal = operation_of(event, WaitKind::renew, lock);
  return renewal != nullptr && renewal->succeeded;
}

class WaitSearch {
 public:
  explicit WaitSearch(const FailedRun& run) : run_(run), record_(run.record()), log_(run.log()) {}

  const Event* last_request() const {
    const Event* const refusal = refusal_beside_progress();
    return refusal != nullptr ? refusal : last_request_of(stuck_client());
  }

  Cause find() {
    const Event* const last = last_request();
    const Unit* const waiter = last == nullptr ? nullptr : unit_with(run_.units, *last);
    if (waiter == nullptr) return {};
    cause_ = {.anomaly = Anomaly::starvation,
              .units = {waiter},
              .facts = {{"server", last->server},
                        {"request", last->name.empty() ? "message" : last->name}},
              .marks = {{last, last->answered == never ? "no reply" : "last request"}}};
    const bool is_explained = explain_silence(*last) ||
                              (grants_agree_with_holds(record_) && explain_holder(*last)) ||
                              explain_same_error(*last) || explain_lost_request(*last);
    if (!is_explained) cause_.anomaly = Anomaly::unknown;
    return std::move(cause_);
  }

 private:
  /// Empty if any client will do.
  std::string stuck_client() const {
    if (record_.starvation) return record_.starvation->client;
    if (record_.permit_leak) return record_.permit_leak->waiter;
    return run_.failure.property == "replicas-recover" ? record_.application.recovery.broken_replica
                                                       : "";
  }

  bool is_open(const Event& event) const {
    return event.answered == never && event.connection &&
           log_.connections[*event.connection].closed == never &&
           death_between(record_, event.client, event.sent) == never;
  }

  /// Whether the failure is that of a lock that nobody gets, and not that of one waiter.
  bool is_about_stuck_lock() const {
    return run_.failure.property == "deadlock-freedom" && stuck_client().empty();
  }

  /// The acquisitions that keep a lock stuck are older than this. A hold that began later was
  /// only cut off by the end of the run.
  WorldTime middle_of_final_phase() const {
    return record_.healed_at + (record_.ended_at - record_.healed_at) / 2;
  }

  /// The locks that clients still acquire at the end.
  std::set<std::string_view> working_locks() const {
    std::set<std::string_view> locks;
    for (const Event& event : log_.events) {
      const LockOperation* const lock = operation_of(event, WaitKind::acquire);
      if (lock != nullptr && lock->succeeded && event.sent > middle_of_final_phase())
        locks.insert(lock->lock);
    }
    return locks;
  }

  /// Whether the verdict is about the lock that the request asks for.
  bool asks_for_stuck_lock(const Event& request, const LockUses& uses) const {
    const std::string* const lock = lock_attempted_by(request, uses);
    if (lock == nullptr || run_.failure.verdict == nullptr) return false;
    return std::ranges::any_of(run_.failure.verdict->witness, [&](const Evidence& evidence) {
      return evidence.source.of == Source::Of::op &&
             record_.history.at(evidence.source.index).key == *lock;
    });
  }

  /// The last refusal of a lock that is stuck while others work; null if there is none.
  const Event* refusal_beside_progress() const {
    if (!is_about_stuck_lock() || record_.beliefs.empty() ||
        record_.beliefs.back().from <= middle_of_final_phase())
      return nullptr;
    const std::set<std::string_view> working = working_locks();
    const LockUses uses =
        log_.grants_of_holds.empty() ? learn_lock_uses(record_, log_) : LockUses();
    const Event* refusal = nullptr;
    for (const Event& event : std::views::reverse(log_.events)) {
      if (event.sent < record_.healed_at && !is_open(event)) continue;
      if (!log_.is_from_application(event) || event.protocol == Protocol::output) continue;
      const LockOperation* const lock = denied_lock(event);
      const bool is_refused =
          lock != nullptr && !working.contains(lock->lock) &&
          (event.answered != never || record_.ended_at - event.sent > in_flight);
      if (is_refused && asks_for_stuck_lock(event, uses)) return &event;
      if (is_refused && refusal == nullptr) refusal = &event;
    }
    return refusal;
  }

  /// The last one that shows a problem, or else the very last.
  const Event* last_request_of(const std::string& client) const {
    const WorldTime since = record_.starvation        ? record_.starvation->since
                            : record_.beliefs.empty() ? WorldTime{}
                                                      : record_.beliefs.back().from;
    // In an unknown protocol, what a client sends most often at the end is its heartbeat.
    std::map<std::string_view, int> counts;
    for (const Event& event : log_.events) {
      if (event.protocol == Protocol::unknown && event.sent > since) ++counts[event.shape];
    }
    const auto rank = [&](const Event& event) {
      constexpr int fewest_heartbeats = 20;

      const bool hangs = is_open(event) && record_.ended_at - event.sent > in_flight;
      const bool is_recent =
          hangs || event.sent >= since || (has_timed_out(event) && event.sent >= record_.healed_at);
      const bool is_denied =
          denied_lock(event) != nullptr && (hangs || event.result.is_ok() || has_timed_out(event) ||
                                            event.protocol == Protocol::file);
      const bool is_after_faults = event.sent >= record_.healed_at;
      const bool waits = is_recent && is_denied;
      return std::tuple(
          waits && (hangs || is_after_faults), event.result.is_error() && is_after_faults, waits,
          hangs, counts[event.shape] < fewest_heartbeats, event.answered != never, event.index);
    };
    const Event* last = nullptr;
    for (const Unit& unit : run_.units) {
      for (const Event* event : unit.events) {
        if ((!client.empty() && unit.node != client) || event->server == "resource") continue;
        if (last == nullptr || rank(*event) > rank(*last)) last = event;
      }
    }
    return last;
  }

  /// The acquisition of the lock that is still in force. Those of a connection are nested.
  const Event* open_acquisition(const std::string& lock) const {
    std::vector<const Event*> open;
    for (const Event& event : log_.events) {
      const LockOperation* const acquire = operation_of(event, WaitKind::acquire, lock);
      const LockOperation* const release = release_of(event, lock);
      if (acquire != nullptr && acquire->succeeded) {
        if (!open.empty() && (!event.connection || open.back()->connection != event.connection ||
                              acquire->scope != LockOperation::Scope::session)) {
          open.clear();
        }
        open.push_back(&event);
      }
      if (release == nullptr || !release->succeeded || open.empty()) continue;
      const bool is_of_session =
          release->kind == WaitKind::release_all || release->scope == LockOperation::Scope::session;
      if (is_of_session && open.back()->connection != event.connection) continue;
      release->kind == WaitKind::release_all ? open.clear() : open.pop_back();
    }
    return open.empty() ? nullptr : open.front();
  }

  /// The holder's last renewal, if that came long after its last reported hold had ended.
  const Event* needless_renewal(const Unit& holder, const std::string& lock) const {
    const auto last = std::find_if(
        log_.events.rbegin(), log_.events.rend(),
        [&](const Event& event) { return event.client == holder.node && renews(event, lock); });
    const auto is_in_use = [&](const Belief& hold) {
      return client_name(record_, hold.process) == holder.node && hold.to > last->sent - in_flight;
    };
    const bool lasts = last != log_.events.rend() &&
                       last->sent + operation_of(*last, WaitKind::renew, lock)->lease + in_flight >
                           record_.ended_at;
    return lasts && std::ranges::none_of(record_.beliefs, is_in_use) ? &*last : nullptr;
  }

  /// Follows the wait-for graph from the waiter's request.
  bool explain_holder(const Event& request) {
    const LockOperation* const wanted = denied_lock(request);
    const Event* const acquire = wanted == nullptr ? nullptr : open_acquisition(wanted->lock);
    const Unit* const holder = acquire == nullptr ? nullptr : unit_with(run_.units, *acquire);
    if (holder == nullptr) return false;
    const LockOperation& held = *operation_of(*acquire, WaitKind::acquire, wanted->lock);
    const bool is_key = held.scope == LockOperation::Scope::key;
    const bool has_died = death_between(record_, holder->node, acquire->sent) != never;
    const bool expires =
        held.lease > 0s || std::ranges::any_of(holder->events, [&](const Event* one) {
          return renews(*one, held.lock);
        });
    const Event* const renewal = expires ? needless_renewal(*holder, held.lock) : nullptr;
    // After a holder's death, whatever extends its lock comes from a waiter.
    if ((expires && (renewal == nullptr || has_died)) || (has_died && !is_key)) return false;
    cause_.marks[acquire] = "still held";
    cause_.holder = holder;
    cause_.acquire = acquire;
    cause_.facts["lock"] = held.lock;
    const bool closes_cycle = std::ranges::count(cause_.units, holder) > 0;
    if (!closes_cycle) cause_.units.push_back(holder);
    const Event* const release = release_in(*holder, *acquire, held.lock);
    if (release != nullptr) cause_.marks[release] = "fails";
    if (renewal != nullptr) {
      cause_.mechanism = Mechanism::kept_renewing;
      cause_.marks[renewal] = "still renews";
      return true;
    }
    const Event& next = *holder->events.back();
    if (denied_lock(next) != nullptr && is_open(next)) {
      cause_.marks[&next] = "waits";
      if (closes_cycle) cause_.anomaly = Anomaly::deadlock;
      if (closes_cycle && cause_.units.size() > 1) cause_.stores = Stores::sql_row;
      return closes_cycle || explain_holder(next);
    }
    // Why a release has failed is a deviation of that hold.
    if (release != nullptr ||
        (!has_died && is_about_stuck_lock() && acquire->sent > middle_of_final_phase()))
      return false;
    cause_.mechanism = has_died ? Mechanism::holder_died : Mechanism::never_released;
    if (is_key && acquire->protocol == Protocol::redis) cause_.stores = Stores::redis;
    cause_.marks.try_emplace(&next);
    return true;
  }

  /// The client's events that have the shape of `last`, back to the last one with another result.
  std::vector<const Event*> repeats_of(const Event& last) const {
    std::vector<const Event*> repeats;
    for (const Event& event : log_.events) {
      if (event.client != last.client || event.shape != last.shape || event.answered == never)
        continue;
      const bool is_same =
          event.result.code == last.result.code && event.result.row_count == last.result.row_count;
      is_same ? repeats.push_back(&event) : repeats.clear();
    }
    return repeats;
  }

  bool explain_same_error(const Event& last) {
    const std::vector<const Event*> errors = repeats_of(last);
    // PostgreSQL's in_failed_sql_transaction only follows from another error.
    if (!last.result.is_error() || last.result.code == "25P02" || last.protocol == Protocol::file ||
        errors.size() < 2)
      return false;
    cause_.mechanism = Mechanism::same_error;
    cause_.facts["error"] = shortened(last.result.text, longest_quote);
    cause_.marks = {{errors.front(), "first"}, {&last, counted(errors.size(), "time")}};
    return true;
  }

  /// The client has asked for the lock since its last request, but only within its own process.
  bool explain_silence(const Event& last) {
    WorldTime silent_since{};
    for (const Event& event : log_.events) {
      if (event.client != last.client || event.protocol == Protocol::output) continue;
      if (is_open(event)) return false;
      silent_since = std::max(silent_since, time_of(event));
    }
    const auto attempt = std::ranges::find_if(record_.history, [&](const Op& op) {
      return op.f == "acquire" && op.type == OpType::invoke && op.time >= silent_since &&
             client_name(record_, op.process) == last.client;
    });
    if (attempt == record_.history.end() || record_.ended_at - attempt->time < 2 * in_flight)
      return false;
    // An attempt that Lockstep has inferred from a request says nothing about the time after it.
    const bool has_said_so = std::ranges::any_of(log_.events, [&](const Event& event) {
      return event.client == last.client && event.protocol == Protocol::output &&
             event.action == Event::Action::report && event.sent == attempt->time;
    });
    if (!has_said_so || death_between(record_, last.client, attempt->time) != never) return false;
    const auto open = std::ranges::count_if(log_.connections, [&](const ObservedConnection& one) {
      return one.client == last.client && one.server == last.server && one.closed == never;
    });
    cause_.mechanism = Mechanism::stopped_asking;
    cause_.facts["connections"] =
        open < 2 ? "" : fmt::format(". It had {} open connections to {}", open, last.server);
    return true;
  }

  /// A machine that loses power sends no FIN, so a client that only waits never notices it. That
  /// explains the wait only if the lock was free, as it is for a starved client.
  bool explain_lost_request(const Event& last) {
    const WorldTime death = death_between(record_, last.server, last.sent);
    if (!record_.starvation || !is_open(last) || death == never) return false;
    const bool has_moved_on = std::ranges::any_of(log_.events, [&](const Event& event) {
      return event.client == last.client && event.protocol != Protocol::output &&
             event.sent > death + in_flight;
    });
    if (has_moved_on) return false;
    cause_.mechanism = Mechanism::lost_request;
    return true;
  }

  const FailedRun& run_;
  const Record& record_;
  const EventLog& log_;
  Cause cause_;
};

/// Whether the two statements need a lock on the same row, or the same named lock.
bool compete(const Event& one, const Event& other) {
  const auto locks_rows = [](const Event& event, const DataAccess& access) {
    return access.writes() || operation_of(event, WaitKind::acquire) != nullptr;
  };
  for (const DataAccess& first : one.accesses) {
    for (const DataAccess& second : other.accesses) {
      if (locks_rows(one, first) && locks_rows(other, second) &&
          may_meet({&one, &first}, {&other, &second}))
        return true;
    }
  }
  const LockOperation* const lock = operation_of(one, WaitKind::acquire);
  return lock != nullptr && operation_of(other, WaitKind::acquire, lock->lock) != nullptr;
}

/// The earlier statement in the transaction of `waiting` that blocks `request`. If none names its
/// row, a statement on its table may have locked a range.
const Event* blocker_in(const Unit& unit, const Event& waiting, const Event& request) {
  const Event* on_table = nullptr;
  for (const Event* event : unit.events) {
    if (event->index >= waiting.index || event->transaction != waiting.transaction) continue;
    if (compete(*event, request)) return event;
    const auto is_requested = [&](const DataAccess& access) {
      return std::ranges::count(request.accesses, access.object, &DataAccess::object) > 0;
    };
    if (std::ranges::any_of(event->accesses, is_requested)) on_table = event;
  }
  return on_table;
}

}  // namespace

Cause cause_of_waiting(const FailedRun& run) {
  return WaitSearch(run).find();
}

const Event* last_request_of_waiter(const FailedRun& run) {
  return WaitSearch(run).last_request();
}

Cause cause_of_database_deadlock(const FailedRun& run) {
  const auto victim = std::ranges::find_if(run.log().events, [&](const Event& event) {
    return event.replied == run.failure.to && event.result.is_error();
  });
  const Unit* const a = victim == run.log().events.end() ? nullptr : unit_with(run.units, *victim);
  if (a == nullptr) return {};
  Cause cause{.units = {a}, .marks = {{&*victim, "deadlock"}}};
  for (const Unit& b : run.units) {
    for (const Event* waiting : b.events) {
      const bool was_blocked =
          waiting->server == victim->server && waiting->sent < victim->replied &&
          waiting->replied > victim->replied - 1ms && waiting->transaction != waiting->index &&
          (waiting->action == Event::Action::write || !waiting->locks.empty());
      if (&b == a || !was_blocked) continue;
      const Event* const held_by_a = blocker_in(*a, *victim, *waiting);
      const Event* const held_by_b = blocker_in(b, *waiting, *victim);
      if (held_by_a == nullptr || held_by_b == nullptr) continue;
      // No order helps if both hold a shared lock, or a gap lock, on the same rows.
      const bool is_order = compete(*held_by_a, *waiting) && compete(*held_by_b, *victim) &&
                            !compete(*held_by_a, *held_by_b);
      if (cause.anomaly == Anomaly::deadlock && !is_order) continue;
      cause = {
          .anomaly = Anomaly::deadlock,
          .stores = is_order ? Stores::sql_row : Stores::sql,
          .units = {a, &b},
          .marks = {{&*victim, "deadlock"}, {held_by_a, ""}, {held_by_b, ""}, {waiting, "waits"}}};
      if (is_order) return cause;
    }
  }
  return cause;
}

}  // namespace lockstep
