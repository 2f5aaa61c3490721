#include "findings/diagnosis/cause/lock_gap.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "checker/usage/turns.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {
namespace {

using LockKind = LockOperation::Kind;

/// A lock that a unit had. Without `acquire`, its node had the lock or reported that it did.
struct HeldLock {
  std::string name;
  WorldTime from{};
  WorldTime to = never;
  const Event* acquire = nullptr;
  const Event* release = nullptr;
  const LockOperation* operation = nullptr;
  const ObservedGrant* grant = nullptr;
};

struct Side {
  GuardedSpan span;
  std::vector<HeldLock> locks{};
  const Event* refusal = nullptr;  // the last attempt, if it failed
};

class GapFinder {
 public:
  GapFinder(const FailedRun& run, Cause& cause) : run_(run), log_(run.log()), cause_(cause) {}

  void find(const GuardedSpan& first, const GuardedSpan& second) {
    const Side a = side_of(first);
    const Side b = side_of(second);
    for (const Side* side : {&a, &b}) {
      if (!side->locks.empty() || side->refusal == nullptr) continue;
      cause_.marks[side->refusal] = "refused";
      return found(Mechanism::refused, *side,
                   operation_of(*side->refusal, LockKind::acquire)->lock);
    }
    if (a.locks.empty() || b.locks.empty()) {
      if (first.first == nullptr || has_unreadable_events(a) || has_unreadable_events(b)) return;
      const Side& locked = a.locks.empty() ? b : a;
      if (locked.locks.empty()) return found(Mechanism::no_lock, a, "");
      return found(Mechanism::one_lock, locked, locked.locks.front());
    }
    for (const HeldLock& one : a.locks) {
      const auto other = std::ranges::find(b.locks, one.name, &HeldLock::name);
      if (other != b.locks.end()) return explain_common_lock(a, one, b, *other);
    }
    cause_.facts["other_lock"] = b.locks.front().name;
    show(b.locks.front());
    found(Mechanism::different_locks, a, a.locks.front());
  }

 private:
  static bool has_unreadable_events(const Side& side) {
    return std::ranges::any_of(side.span.unit->events, [](const Event* event) {
      // ZooKeeper and etcd may have a lock that the run does not prove.
      return event->protocol == Protocol::unknown || is_coordination(event->protocol) ||
             !event->is_observed;
    });
  }

  /// SET NX also gives data its first value. A key that the race is about is no lock.
  static bool is_first_value(const GuardedSpan& span, LockOperation::Scope scope,
                             const std::string& key) {
    return span.first != nullptr && scope == LockOperation::Scope::key &&
           std::ranges::any_of(std::array{span.first, span.last}, [&](const Event* access) {
             return std::ranges::count(access->accesses, key, &DataAccess::object) > 0;
           });
  }

  HeldLock held_lock(const Unit& unit, const Event& acquire, const LockOperation& operation) const {
    HeldLock lock{operation.lock,
                  time_of(acquire),
                  never,
                  &acquire,
                  release_in(unit, acquire, operation.lock),
                  &operation};
    // A row's release takes effect with its transaction.
    if (lock.release != nullptr)
      lock.to = time_of(operation.scope == LockOperation::Scope::row && lock.release->committed_by
                            ? log_.events[*lock.release->committed_by]
                            : *lock.release);
    for (const ObservedGrant& grant : log_.grants) {
      // The grant of a majority has only its first vote as its acquire.
      const Event& first = log_.events[grant.hold.acquire];
      const bool is_later_vote = first.client == acquire.client && first.server != acquire.server &&
                                 first.replied <= acquire.replied && acquire.sent < grant.to;
      if (grant.key != operation.lock || (&first != &acquire && !is_later_vote)) continue;
      lock.grant = &grant;
      lock.name = grant.lock;
      if (&first == &acquire) break;
    }
    return lock;
  }

  Side side_of(const GuardedSpan& span) const {
    Side side{span};
    const Unit& unit = *span.unit;
    for (const Event* event : unit.events) {
      if (event->sent > (span.first != nullptr ? span.to : span.from)) break;
      for (const LockOperation& operation : event->locks) {
        if (operation.kind != LockKind::acquire) continue;
        if (span.first == nullptr && operation.scope == LockOperation::Scope::key &&
            !may_be_behind_holds(run_, operation.lock))
          continue;
        if (is_first_value(span, operation.scope, operation.lock)) continue;
        side.refusal = operation.succeeded ? nullptr : event;
        if (!operation.succeeded) continue;
        HeldLock lock = held_lock(unit, *event, operation);
        const auto covers = [&](WorldTime at) { return lock.from <= at && at <= lock.to; };
        // A lock that covers neither access is meant for something else.
        const bool is_relevant = span.first == nullptr
                                     ? lock.to >= span.from
                                     : covers(time_of(*span.first)) || covers(time_of(*span.last));
        if (is_relevant) side.locks.push_back(std::move(lock));
      }
    }
    if (!side.locks.empty() || side.refusal != nullptr) return side;
    // A background task may hold a lock for its whole node, but another request does not.
    for (const ObservedGrant& grant : log_.grants) {
      const Event& acquire = log_.events[grant.hold.acquire];
      if (acquire.client != unit.node || grant.from > span.to || grant.to < span.from) continue;
      if (span.first == nullptr && grant.scope == LockOperation::Scope::key &&
          !may_be_behind_holds(run_, grant.key))
        continue;
      if (is_first_value(span, grant.scope, grant.key)) continue;
      const Unit* const owner = unit_with(run_.units, acquire);
      if (owner != nullptr && owner->request != nullptr) continue;
      side.locks.push_back(
          {.name = grant.lock, .from = grant.from, .to = grant.to, .grant = &grant});
    }
    for (const Belief& hold : run_.record().beliefs) {
      const bool covers = span.first != nullptr && hold.from <= span.to && hold.to >= span.from;
      const bool is_reported = origin_of(hold, run_.record()) == HoldOrigin::reported;
      if (covers && is_reported && client_name(run_.record(), hold.process) == unit.node) {
        side.locks.push_back({hold.lock, hold.from, hold.to});
      }
    }
    return side;
  }

  void show(const HeldLock& lock) {
    if (lock.acquire != nullptr) cause_.marks[lock.acquire];
  }

  void found(Mechanism mechanism, const Side& side, const std::string& lock) {
    cause_.mechanism = mechanism;
    cause_.holder = side.span.unit;
    if (!lock.empty()) cause_.facts["lock"] = lock;
  }

  void found(Mechanism mechanism, const Side& side, const HeldLock& lock,
             const Event* marked = nullptr, std::string_view mark = {}) {
    show(lock);
    if (marked != nullptr) cause_.marks[marked] = mark;
    found(mechanism, side, lock.name);
  }

  void explain_common_lock(const Side& a, const HeldLock& one, const Side& b,
                           const HeldLock& other) {
    if (explain_late_lock(a, one) || explain_late_lock(b, other)) return;
    show(one);
    show(other);
    // The end of the earlier hold let the two overlap.
    const bool a_is_first = one.from <= other.from;
    const auto explain_end = [this](const Side& side, const HeldLock& lock) {
      return explain_early_release(side, lock) || explain_loss(side, lock);
    };
    if (a_is_first ? explain_end(a, one) || explain_end(b, other)
                   : explain_end(b, other) || explain_end(a, one))
      return;
    if (one.acquire == nullptr || other.acquire == nullptr) return;
    if (one.from >= other.to || other.from >= one.to) return;
    if (one.operation->scope == LockOperation::Scope::row) {
      const HeldLock& later = a_is_first ? other : one;
      return found(Mechanism::taken_over, a_is_first ? a : b, later, later.acquire, "takes over");
    }
    if (one.operation->is_shared && other.operation->is_shared) {
      return found(Mechanism::shared_mode, a, one);
    }
    const std::optional<std::size_t> session = session_behind(*one.acquire, log_);
    if (session && session == session_behind(*other.acquire, log_) &&
        one.operation->scope == LockOperation::Scope::session) {
      if (one.acquire->connection != other.acquire->connection)
        cause_.deviation = "the pooler " + one.acquire->server + " gave two clients one session";
      found(Mechanism::shared_grant, a, one, std::max(one.acquire, other.acquire, by_index),
            "reentered");
    }
  }

  static bool by_index(const Event* one, const Event* other) { return one->index < other->index; }

  /// The hold did not cover the read.
  bool explain_late_lock(const Side& side, const HeldLock& lock) {
    const GuardedSpan& span = side.span;
    if (span.first == nullptr) return false;
    if (lock.acquire != nullptr && lock.acquire == lock.release) {
      found(Mechanism::statement_lock, side, lock);
    } else if (span.first->answered <= lock.from && span.first != lock.acquire) {
      found(Mechanism::read_before_lock, side, lock, lock.acquire, "too late");
    } else if (span.from < lock.from && span.first != lock.acquire) {
      found(Mechanism::snapshot_before_lock, side, lock, lock.acquire, "too late");
    } else {
      return false;
    }
    return true;
  }

  bool explain_early_release(const Side& side, const HeldLock& lock) {
    const GuardedSpan& span = side.span;
    if (span.first == nullptr || lock.to >= span.to) return false;
    found(span.last->sent < lock.to ? Mechanism::released_before_commit
                                    : Mechanism::released_before_write,
          side, lock, lock.release, "too early");
    if (span.last->committed_by) cause_.marks[&log_.events[*span.last->committed_by]];
    return true;
  }

  bool explain_loss(const Side& side, const HeldLock& lock) {
    if (lock.grant == nullptr) return false;
    const InferredHold& hold = lock.grant->hold;
    if (hold.loss == GrantLoss::none || hold.lost_at > side.span.to) return false;
    const std::string& server = cause_.facts["server"] = log_.events[hold.acquire].server;
    cause_.facts["lease"] = hold.lease > 0s ? format_rounded(hold.lease) + " lease" : "lease";
    if (hold.loss == GrantLoss::deleted) {
      const Event& removal = log_.events[hold.deleted_by.value_or(hold.acquire)];
      cause_.facts["remover"] = removal.client;
      const Unit* const remover = unit_with(run_.units, removal);
      if (remover != nullptr && std::ranges::count(cause_.units, remover) == 0) {
        cause_.units.push_back(remover);
      }
      found(Mechanism::foreign_release, side, lock, &removal, "not the owner");
      return true;
    }
    const bool has_expired = hold.loss == GrantLoss::expired;
    cause_.steps.push_back(
        {.at = hold.lost_at,
         .kind = StepKind::grant_end,
         .who = server,
         .text = has_expired ? fmt::format("expires {}'s lease", side.span.unit->node)
                             : fmt::format("loses {}", lock.name),
         .importance = Importance::essential,
         .detail = {.lock = lock.name, .holder = label_of(cause_, side.span.unit)}});
    found(has_expired                            ? Mechanism::expired
          : hold.loss == GrantLoss::disconnected ? Mechanism::disconnected
                                                 : Mechanism::forgotten,
          side, lock);
    return true;
  }

  const FailedRun& run_;
  const EventLog& log_;
  Cause& cause_;
};

}  // namespace

void find_lock_gap(const FailedRun& run, const GuardedSpan& a, const GuardedSpan& b, Cause& cause) {
  GapFinder(run, cause).find(a, b);
}

bool may_be_behind_holds(const FailedRun& run, const std::string& key) {
  const auto treats_as_lock = [&](const Event& event) {
    return release_of(event, key) != nullptr ||
           operation_of(event, LockKind::renew, key) != nullptr ||
           std::ranges::any_of(event.accesses, [&](const DataAccess& one) {
             return one.object == key && one.kind == DataAccess::Kind::remove;
           });
  };
  return std::ranges::count(run.record().beliefs, BeliefEnd::released, &Belief::end) == 0 ||
         std::ranges::any_of(run.log().events, treats_as_lock);
}

const Event* release_in(const Unit& unit, const Event& acquire, const std::string& lock) {
  const auto found = std::ranges::find_if(unit.events, [&](const Event* event) {
    return event->index >= acquire.index && release_of(*event, lock) != nullptr;
  });
  return found == unit.events.end() ? nullptr : *found;
}

}  // namespace lockstep
