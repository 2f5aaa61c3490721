#include "programs/locks/grant_tracker.hpp"

#include <algorithm>
#include <cassert>
#include <ranges>

#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"

namespace lockstep::locks {
namespace {

using LockKind = LockOperation::Kind;
using LockScope = LockOperation::Scope;

/// A client's release is looked for among this many grants, which keeps the search linear if it
/// never releases any.
constexpr std::size_t most_open_grants = 256;

bool ends_with_connection(LockScope scope) {
  return scope == LockScope::session || scope == LockScope::transaction;
}

/// Of an event that changes a lock in a store whose API is HTTP.
const DataAccess& write_of(const Event& event) {
  const auto write = std::ranges::find_if(event.accesses, &DataAccess::writes);
  return write == event.accesses.end() ? event.accesses.at(0) : *write;
}

class GrantTracker {
 public:
  GrantTracker(const EventLog& log, const Record& record) : log_(log), record_(record) {}

  std::map<LockId, std::vector<TrackedGrant>> match() {
    std::vector<const Event*> events;
    for (const Event& event : log_.events) {
      if (is_data_store(event.protocol) && log_.is_from_application(event))
        events.push_back(&event);
    }
    count_stores(events);
    sort_stably_by(
        events, [](const Event* one) { return one->replied == never ? one->sent : one->replied; });
    for (const Event* event : events) {
      for (const LockOperation& operation : event->locks) {
        // FOR KEY SHARE also admits most writers, so it is no read lock.
        const bool is_weak = operation.is_shared && operation.method.ends_with("KEY SHARE");
        if (!is_weak && operation.is_identified) apply(*event, operation);
      }
    }
    std::map<LockId, std::vector<TrackedGrant>> grants;
    for (auto& [id, lock] : locks_) grants[id] = std::move(lock.grants);
    return grants;
  }

 private:
  struct Lock {
    std::vector<TrackedGrant> grants;
    std::map<std::string, std::vector<std::size_t>> unreleased;  // by client
  };

  const std::string& store_of(const Event& event) const {
    return log_.connections.at(event.connection.value_or(0)).store;
  }

  /// A client that offers one token to several stores needs a majority of them, as in Redlock.
  void count_stores(const std::vector<const Event*>& events) {
    using Offer = std::tuple<std::string, std::string, std::string, std::vector<std::string>>;
    std::map<Offer, std::set<std::string>> offers;
    for (const Event* event : events) {
      for (const LockOperation& one : event->locks) {
        if (one.kind != LockKind::acquire || one.scope != LockScope::key) continue;
        const std::string owner = one.arguments.empty() ? one.owner : "";
        std::set<std::string>& stores = offers[{one.lock, event->client, owner, one.arguments}];
        stores.insert(store_of(*event));
        store_counts_[one.lock] = std::max(store_counts_[one.lock], stores.size());
      }
    }
  }

  std::size_t store_count(const LockOperation& operation) const {
    const auto found = store_counts_.find(operation.lock);
    return found == store_counts_.end() ? 1 : found->second;
  }

  void apply(const Event& event, const LockOperation& operation) {
    if (operation.kind == LockKind::release_all) return release_session(event);
    if (operation.kind == LockKind::remove && operation.lock.empty())
      return flush(event, operation);
    // MySQL's named locks belong to the server, and not to a database.
    const bool is_global =
        event.protocol == Protocol::mysql && operation.scope == LockScope::session;
    const LockId id{operation.lock, is_global ? "" : event.database,
                    store_count(operation) > 1 ? "" : store_of(event)};
    if (operation.kind == LockKind::acquire || regains(id, event, operation)) {
      // A row belongs to nobody until its transaction commits.
      const bool counts = operation.scope != LockScope::row || event.committed_by;
      if (operation.succeeded && counts) acquire(locks_[id], event, operation);
      return;
    }
    const auto lock = locks_.find(id);
    if (lock == locks_.end()) return;
    TrackedGrant* const own = own_grant(lock->second, event, operation);
    if (operation.kind == LockKind::renew) return renew(lock->second, own, event, operation);
    if (operation.kind == LockKind::check) {
      if (own != nullptr) own->checks.push_back(&event);
      return;
    }
    if (own != nullptr && --own->depth == 0) own->hold.release = event.index;
    if (operation.succeeded && !ends_with_connection(operation.scope)) {
      remove(lock->second, own, event);
    }
  }

  /// A client may learn only from a renewal that it has the lock: after a restart, after a lost
  /// reply, or because the renewal has no condition and overwrites another holder.
  bool regains(const LockId& id, const Event& event, const LockOperation& operation) {
    if (operation.kind != LockKind::renew || !operation.succeeded) return false;
    if (!is_http_store(event.protocol) || write_of(event).kind == DataAccess::Kind::expire)
      return false;
    const TrackedGrant* const own = own_grant(locks_[id], event, operation);
    return own == nullptr || own != current_grant(locks_[id], event) || own->from == never;
  }

  /// The store keeps no lease, so a rival ends one by replacing or deleting what it has seen. That
  /// is an expiry, unless the lease is known to have had time left.
  void note_takeover(TrackedGrant* grant, const Event& event) const {
    constexpr Duration whole_second = 1s;  // to which a program may round its times
    if (grant == nullptr || grant->hold.loss != GrantLoss::none || event.replied == never) return;
    if (grant->hold.release && log_.events[*grant->hold.release].sent <= event.replied) return;
    const DataAccess& write = write_of(event);
    const bool has_clock_fault = std::ranges::any_of(record_.faults, [&](const FaultSpan& fault) {
      return changes_clock(fault.kind) && fault.from <= event.replied;
    });
    const bool is_early = grant->expires != never &&
                          event.replied + whole_second < grant->expires && !write.earlier_than &&
                          !write.admits_absence && !has_clock_fault;
    grant->note_loss(is_early ? GrantLoss::deleted : GrantLoss::expired, event.replied);
    if (is_early) grant->hold.deleted_by = event.index;
  }

  /// How well the grant fits an operation of its client. Zero if it cannot be meant.
  static int fit(const TrackedGrant& grant, const Event& event, const LockOperation& operation) {
    const bool same_connection = grant.acquire->connection == event.connection;
    if (ends_with_connection(operation.scope) && grant.scope != operation.scope) return 0;
    if (grant.is_shared != operation.is_shared) return 0;
    // A pool may send the release of a session lock on the wrong connection, but it is still meant.
    if (ends_with_connection(grant.scope) && same_connection) return 8;
    if (grant.scope == LockScope::transaction) return 0;
    const std::string& token = grant.operation->owner;
    const bool has_token = !token.empty() && (token == operation.owner ||
                                              std::ranges::count(operation.arguments, token) > 0);
    if (has_token) return 8;
    const bool names_other_token = grant.scope == LockScope::key &&
                                   (!operation.owner.empty() || !operation.arguments.empty()) &&
                                   operation.kind != LockKind::remove;
    if (names_other_token || operation.kind == LockKind::acquire) return 0;
    if (operation.kind == LockKind::check) return same_connection ? 1 : 0;
    return 1 + (same_connection ? 1 : 0) + (grant.acquire->sender == event.sender ? 2 : 0);
  }

  /// The newest of the client's unreleased grants that fit best.
  TrackedGrant* own_grant(Lock& lock, const Event& event, const LockOperation& operation) const {
    std::vector<std::size_t>& unreleased = lock.unreleased[event.client];
    std::erase_if(unreleased, [&](std::size_t index) {
      const TrackedGrant& grant = lock.grants[index];
      return grant.hold.release ||
             death_of(record_, event.client, grant.acquire->sent) < event.sent;
    });
    TrackedGrant* best = nullptr;
    int best_fit = 1;
    for (const std::size_t index : unreleased) {
      const int one = fit(lock.grants[index], event, operation);
      if (one < best_fit) continue;
      best = &lock.grants[index];
      best_fit = one;
    }
    return best;
  }

  /// The grant that the store has made last.
  TrackedGrant* current_grant(Lock& lock, const Event& event) const {
    for (TrackedGrant& grant : std::views::reverse(lock.grants)) {
      if (grant.stores.contains(store_of(event))) return &grant;
    }
    return nullptr;
  }

  void acquire(Lock& lock, const Event& event, const LockOperation& operation) {
    TrackedGrant* grant = own_grant(lock, event, operation);
    const bool replaces =
        is_http_store(event.protocol) && write_of(event).kind != DataAccess::Kind::create;
    if (grant != nullptr && grant->stores.contains(store_of(event))) {
      if (ends_with_connection(operation.scope)) {
        ++grant->depth;
        return;
      }
      // One statement may both acquire and renew a row. A key is created only if it was gone.
      const bool is_live = is_http_store(event.protocol)
                               ? replaces && grant->from != never
                               : operation.scope == LockScope::row && grant->expires > event.sent;
      if (is_live && grant == current_grant(lock, event)) {
        grant->renewals.push_back(event.index);
        return extend(*grant, event, operation);
      }
      grant = nullptr;
    }
    if (grant == nullptr) {
      if (replaces) note_takeover(current_grant(lock, event), event);
      std::vector<std::size_t>& unreleased = lock.unreleased[event.client];
      if (unreleased.size() == most_open_grants) unreleased.erase(unreleased.begin());
      unreleased.push_back(lock.grants.size());
      grant = &lock.grants.emplace_back(TrackedGrant{
          {.key = operation.lock, .method = operation.method, .scope = operation.scope},
          &event,
          &operation});
      grant->hold.acquire = event.index;
      grant->is_shared = operation.is_shared;
      extend(*grant, event, operation);
    }
    grant->stores.insert(store_of(event));
    assert(grant->stores.size() <= store_count(operation));
    if (grant->stores.size() == store_count(operation) / 2 + 1) grant->from = event.answered;
  }

  static void extend(TrackedGrant& grant, const Event& event, const LockOperation& operation) {
    // In a store whose API is HTTP, a late renewal succeeds if no rival has taken over.
    if (operation.lease == 0s || (grant.expires < event.sent && !is_http_store(event.protocol)))
      return;
    grant.expires = event.sent + operation.lease;
    if (grant.hold.lease == 0s) grant.hold.lease = operation.lease;
  }

  void renew(Lock& lock, TrackedGrant* own, const Event& event, const LockOperation& operation) {
    if (own != nullptr && own->hold.lease > 0s) own->renewals.push_back(event.index);
    if (own != nullptr && !operation.succeeded) own->checks.push_back(&event);
    // A row is released by moving its deadline forward, but perhaps not all the way to now.
    const bool shortens = own != nullptr && own->scope == LockScope::row &&
                          operation.lease < own->hold.lease / 2 &&
                          event.sent + operation.lease < own->expires;
    if (shortens) own->hold.release = event.index;
    TrackedGrant* const current = current_grant(lock, event);
    if (!operation.succeeded || current == nullptr) return;
    // A script whose commands are unknown is taken to renew the lease that was granted.
    extend(*current, event, event.is_observed ? operation : *current->operation);
  }

  void remove(Lock& lock, const TrackedGrant* own, const Event& event) const {
    TrackedGrant* const current = current_grant(lock, event);
    if (current == nullptr || current == own || current->hold.release) return;
    if (current->hold.loss != GrantLoss::none) return;
    if (own == nullptr && is_http_store(event.protocol)) return note_takeover(current, event);
    current->note_loss(GrantLoss::deleted, std::max(event.sent, current->acquire->sent));
    current->hold.deleted_by = event.index;
  }

  void flush(const Event& event, const LockOperation& operation) {
    for (auto& [id, lock] : locks_) {
      const bool is_affected = event.name == "FLUSHALL" || id.database == event.database;
      if (operation.succeeded && is_affected) remove(lock, nullptr, event);
    }
  }

  void release_session(const Event& event) {
    for (auto& [id, lock] : locks_) {
      for (const std::size_t index : lock.unreleased[event.client]) {
        TrackedGrant& grant = lock.grants[index];
        const bool ends =
            grant.scope == LockScope::session && grant.acquire->connection == event.connection;
        if (ends && !grant.hold.release) grant.hold.release = event.index;
      }
    }
  }

  const EventLog& log_;
  const Record& record_;
  std::map<std::string, std::size_t> store_counts_;  // by key
  std::map<LockId, Lock> locks_;
};

}  // namespace

WorldTime death_of(const Record& record, const std::string& node, WorldTime since) {
  const auto span = std::ranges::find_if(record.nodes, [&](const NodeSpan& one) {
    return one.node == node && one.from >= since && one.state != "up" && one.state != "paused";
  });
  return span == record.nodes.end() ? never : span->from;
}

std::map<LockId, std::vector<TrackedGrant>> match_operations(const EventLog& log,
                                                             const Record& record) {
  return GrantTracker(log, record).match();
}

}  // namespace lockstep::locks
