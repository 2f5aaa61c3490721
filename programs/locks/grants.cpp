// The second half of track_grants: it ends each hold, and decides what an overlap of two holds is.
#include "programs/locks/grants.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cassert>

#include "checker/usage/holders.hpp"
#include "core/cut.hpp"
#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/values.hpp"
#include "programs/locks/grant_tracker.hpp"
#include "programs/locks/session_locks.hpp"

namespace lockstep::locks {
namespace {

using GrantScope = LockOperation::Scope;
using Grants = std::vector<TrackedGrant>;

constexpr std::size_t longest_lock_name = 60;

class HoldFinisher {
 public:
  HoldFinisher(const EventLog& log, const Record& record, WorldTime now)
      : log_(log), record_(record), now_(now) {}

  InferredLocks finish(std::map<LockId, Grants> locks, KeyShapes plain_keys) {
    result_.plain_keys = std::move(plain_keys);
    find_hidden_writes();
    for (auto& [id, grants] : locks) {
      std::erase_if(grants, [](const TrackedGrant& one) { return !is_hold(one); });
      sort_stably_by(grants, &TrackedGrant::from);
    }
    // One key stands for all holders of a reported semaphore or read-write lock.
    const bool has_shared_keys = std::ranges::any_of(record_.beliefs, allows_several_holders);
    std::erase_if(locks, [&](const auto& lock) {
      // Readers alone exclude nobody.
      return std::ranges::all_of(lock.second, &TrackedGrant::is_shared) ||
             (has_shared_keys && !is_sql(lock.second.front().acquire->protocol));
    });
    for (auto lock = locks.begin(); lock != locks.end(); ++lock) {
      const std::string name = name_of(lock, locks);
      const HoldOrigin origin = origin_for(lock->second.front());
      for (TrackedGrant& grant : lock->second) {
        grant.lock = name;
        grant.origin = origin;
      }
      end_holds(lock->second);
      if (origin != HoldOrigin::guessed_key && !explain_overlaps(lock->second)) continue;
      result_.grants.insert(result_.grants.end(), lock->second.begin(), lock->second.end());
    }
    return std::move(result_);
  }

 private:
  HoldOrigin origin_for(const TrackedGrant& grant) const {
    if (grant.scope == GrantScope::session || grant.scope == GrantScope::transaction)
      return HoldOrigin::lock_function;
    return result_.plain_keys.contains(without_ids(grant.key)) ? HoldOrigin::guessed_key
                                                               : HoldOrigin::lock_key;
  }

  /// A row lock outside a transaction ends with its own statement, so a query holds nothing.
  static bool is_hold(const TrackedGrant& grant) {
    const bool is_momentary =
        grant.hold.release == grant.hold.acquire && grant.acquire->action != Event::Action::write;
    return grant.from != never && !is_momentary;
  }

  static std::string name_of(std::map<LockId, Grants>::const_iterator lock,
                             const std::map<LockId, Grants>& locks) {
    const LockId& id = lock->first;
    bool has_other_database = false;
    bool has_other_store = false;
    for (auto other = locks.lower_bound({id.key, "", ""});
         other != locks.end() && other->first.key == id.key; ++other) {
      has_other_database |= other->first.database != id.database;
      has_other_store |= other->first.database == id.database && other != lock;
    }
    const bool names_database = has_other_database && !id.database.empty();
    return id.key + (names_database ? " in database " + id.database : "") +
           (has_other_store ? " of " + id.store : "");
  }

  const ObservedConnection& connection_of(const Event& event) const {
    return log_.connections.at(event.connection.value_or(0));
  }

  /// Notes the stores whose data may have changed without an event that shows how.
  void find_hidden_writes() {
    for (const Event& event : log_.events) {
      if (!event.connection) continue;
      const ObservedConnection& connection = connection_of(event);
      const bool is_tool = connection.origin == ObservedConnection::Origin::tool;
      if (connection.origin == ObservedConnection::Origin::server) continue;
      if (!connection.is_readable || !event.is_observed ||
          (is_tool && event.action == Event::Action::write)) {
        hidden_writes_.insert(connection.store);
      }
      for (const LockOperation& lock : event.locks) {
        if (lock.is_identified || is_tool || lock.kind != LockOperation::Kind::acquire) continue;
        leave_out(lock.lock, lock.scope == LockOperation::Scope::row
                                 ? "its INSERT does not name the columns"
                                 : "only the server knows the value of its argument");
      }
    }
  }

  void leave_out(const std::string& lock, std::string_view why) {
    if (!left_out_.insert(without_ids(lock)).second) return;
    result_.left_out.push_back(
        fmt::format("{} was not checked as a lock: {}", cut(lock, longest_lock_name), why));
  }

  /// The first fault that may have ended the connection without the client's knowledge.
  WorldTime disconnection_of(const Event& acquire) const {
    const auto fault = std::ranges::find_if(record_.faults, [&](const FaultSpan& one) {
      return (one.kind == FaultKindId::connection_reset || one.kind == FaultKindId::partition) &&
             one.to >= acquire.sent && std::ranges::count(one.targets, acquire.client) > 0;
    });
    return fault == record_.faults.end() ? never : std::max(fault->from, acquire.sent);
  }

  /// The first death of the server that the grant is not known to have survived. A key has survived
  /// if the server renews it or refuses a rival afterwards, before it grants the lock again.
  WorldTime losing_restart(const TrackedGrant& grant, const std::string& server) const {
    WorldTime death = death_of(record_, server, grant.acquire->sent);
    if (grant.scope != GrantScope::key) return death;
    const std::size_t end = grant.hold.release.value_or(log_.events.size());
    for (std::size_t i = grant.hold.acquire + 1; i < end && death < grant.expires; ++i) {
      const Event& event = log_.events[i];
      if (event.server != server || event.sent <= death || !event.result.is_ok()) continue;
      for (const LockOperation& lock : event.locks) {
        if (lock.lock != grant.key) continue;
        const bool acquires = lock.kind == LockOperation::Kind::acquire;
        if (acquires && lock.succeeded) return death;
        if (acquires || (lock.kind == LockOperation::Kind::renew && lock.succeeded))
          death = death_of(record_, server, event.sent);
      }
    }
    return death;
  }

  void note_known_losses(TrackedGrant& grant) const {
    const Event& acquire = *grant.acquire;
    grant.note_loss(GrantLoss::expired, grant.expires);
    std::set<std::string> servers(connection_of(acquire).proxied_to.begin(),
                                  connection_of(acquire).proxied_to.end());
    servers.insert(acquire.server);
    if (grant.stores.size() > 1) servers.insert(grant.stores.begin(), grant.stores.end());
    for (const std::string& server : servers) {
      // A committed row survives a restart, as does what a store has confirmed over HTTP.
      if (grant.scope == GrantScope::row || is_http_store(acquire.protocol)) break;
      grant.note_loss(GrantLoss::server_restarted, losing_restart(grant, server));
    }
    if (grant.scope == GrantScope::session || grant.scope == GrantScope::transaction) {
      grant.note_loss(GrantLoss::disconnected, disconnection_of(acquire));
    }
  }

  static void end_at(TrackedGrant& grant, WorldTime at, BeliefEnd end) {
    if (at >= grant.to) return;
    grant.to = std::max(at, grant.from);
    grant.end = end;
  }

  void end_holds(Grants& grants) const {
    // A read is part of the locking only in a program that reads before its releases.
    const bool reads_before_release = std::ranges::any_of(
        grants, [](const TrackedGrant& one) { return one.hold.release && !one.checks.empty(); });
    for (TrackedGrant& grant : grants) {
      InferredHold& hold = grant.hold;
      note_known_losses(grant);
      const auto last_look = std::ranges::find_if(grant.checks, [&](const Event* check) {
        const bool is_locking =
            reads_before_release || check->action != Event::Action::read || !check->script.empty();
        return is_locking && hold.loss != GrantLoss::none && check->sent > hold.lost_at;
      });
      end_at(grant, now_, BeliefEnd::run_ended);
      end_at(grant, death_of(record_, grant.acquire->client, grant.acquire->sent),
             BeliefEnd::crashed);
      if (!hold.release && last_look != grant.checks.end()) {
        hold.release = (*last_look)->index;
        end_at(grant, (*last_look)->sent, BeliefEnd::told);
      } else if (hold.release) {
        end_at(grant, log_.events[*hold.release].sent, BeliefEnd::released);
      }
      if (grant.scope == GrantScope::session || grant.scope == GrantScope::transaction) {
        end_at(grant, connection_of(*grant.acquire).closed, BeliefEnd::released);
      }
      end_with_grant(grant);
      assert(grant.from <= grant.to && grant.acquire->sent <= grant.from);
    }
  }

  /// Nothing of a transaction is committed after it has lost its locks.
  static void end_with_grant(TrackedGrant& grant) {
    InferredHold& hold = grant.hold;
    const bool ends_with_grant = !hold.release || grant.scope == GrantScope::transaction;
    if (hold.loss != GrantLoss::none && ends_with_grant) {
      end_at(grant, hold.lost_at, BeliefEnd::deadline);
    }
    if (hold.lost_at >= grant.to && grant.to > grant.from) hold.loss = GrantLoss::none;
  }

  bool has_clock_fault(WorldTime before) const {
    return std::ranges::any_of(record_.faults, [before](const FaultSpan& fault) {
      return changes_clock(fault.kind) && fault.from <= before;
    });
  }

  /// Looks at each grant that was made while an earlier one had no known end. Returns false if the
  /// lock was misread.
  bool explain_overlaps(Grants& grants) {
    std::vector<TrackedGrant*> live;
    for (TrackedGrant& grant : grants) {
      std::erase_if(live, [&](const TrackedGrant* one) {
        return one->to <= grant.from ||
               (one->hold.loss != GrantLoss::none && one->hold.lost_at <= grant.from);
      });
      // A session never conflicts with its own lock in the other mode.
      const auto conflicts = [&](const TrackedGrant* one) {
        return one->is_shared == grant.is_shared
                   ? !grant.is_shared
                   : one->acquire->connection != grant.acquire->connection;
      };
      for (TrackedGrant* const earlier : live) {
        if (conflicts(earlier) && !explain_overlap(*earlier, grant)) return false;
      }
      std::erase_if(live, conflicts);
      live.push_back(&grant);
    }
    return true;
  }

  bool explain_overlap(TrackedGrant& first, const TrackedGrant& second) {
    const ObservedConnection& connection = connection_of(*first.acquire);
    const WorldTime at = std::max(first.from, std::min(second.acquire->replied, second.from));
    if (first.scope == GrantScope::session || first.scope == GrantScope::transaction) {
      if (connection.closed_by_server < connection.closed ||
          first.acquire->server != second.acquire->server) {
        first.note_loss(GrantLoss::disconnected, at);
      } else if (first.scope == GrantScope::transaction || connection.proxied_to.empty()) {
        leave_out(first.lock,
                  "the server granted it twice, so the statements meant different "
                  "rows or locks");
        return false;
      }
      // Otherwise a proxy has given one session to two clients, and both think they hold the lock.
    } else if (has_clock_fault(at) || !first.hold.release) {
      first.note_loss(GrantLoss::expired, at);
    } else if (first.scope == GrantScope::key && !hidden_writes_.contains(connection.store)) {
      first.note_loss(GrantLoss::server_restarted, at);
    } else {
      if (result_.undecided.empty()) {
        result_.undecided = fmt::format(
            "{} and {} seem to have held {} at once, but the statements do not show how the first "
            "grant ended. Add log patterns under [holds], or set infer = false there",
            first.acquire->client, second.acquire->client, cut(first.lock, longest_lock_name));
      }
      return false;
    }
    end_with_grant(first);
    return true;
  }

  const EventLog& log_;
  const Record& record_;
  WorldTime now_;
  std::set<std::string> hidden_writes_;  // stores
  std::set<std::string> left_out_;       // shapes of names
  InferredLocks result_;
};

}  // namespace

InferredLocks track_grants(EventLog& log, const Record& record, WorldTime now,
                           KeyShapes plain_keys) {
  plain_keys.merge(find_plain_keys(log, record));
  InferredLocks locks =
      HoldFinisher(log, record, now).finish(match_operations(log, record), std::move(plain_keys));
  std::ranges::move(infer_session_locks(log, record, now), std::back_inserter(locks.grants));
  sort_stably_by(locks.grants, &Grant::from);
  return locks;
}

const Event* first_victim_of_leak(const EventLog& log) {
  constexpr Duration round_trip = 50ms;
  const auto is_in_use = [&](const std::string& key, WorldTime at) {
    return std::ranges::any_of(log.grants, [&](const Grant& one) {
      return one.key == key && one.from - round_trip < at && one.to > at - round_trip;
    });
  };
  for (const Grant& leaked : log.grants) {
    if (leaked.scope != GrantScope::session || !leaked.hold.release) continue;
    const Event& release = log.events[*leaked.hold.release];
    const std::size_t session = log.events[leaked.hold.acquire].connection.value_or(0);
    if (release.connection == session) continue;
    const auto is_refusal = [&](const LockOperation& lock) {
      return lock.kind == LockOperation::Kind::acquire && lock.lock == leaked.key &&
             !lock.succeeded;
    };
    const auto victim = std::ranges::find_if(log.events, [&](const Event& event) {
      const WorldTime end = finished_at(event, log);
      return end > release.answered && end < log.connections[session].closed &&
             std::ranges::any_of(event.locks, is_refusal) && !is_in_use(leaked.key, end);
    });
    if (victim != log.events.end()) return &*victim;
  }
  return nullptr;
}

}  // namespace lockstep::locks
