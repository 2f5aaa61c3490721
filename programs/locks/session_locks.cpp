#include "programs/locks/session_locks.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "checker/usage/session_entries.hpp"
#include "core/session_keys.hpp"
#include "core/sorting.hpp"
#include "programs/locks/grant_tracker.hpp"

namespace lockstep::locks {
namespace {

/// A client that does not want to wait leaves the queue within this time.
constexpr Duration time_to_give_up = 20ms;

/// Readers and writers share a queue, and only the names of their entries differ.
std::string role_of_key(std::string_view key, Protocol protocol) {
  if (protocol == Protocol::zookeeper) key.remove_suffix(sequence_of_key(key).size());
  return shape_of_key(key);
}

std::string role_of_entry(const SessionEntry& entry) {
  return role_of_key(entry.key, entry.creation->protocol);
}

/// What a run shows about the entries of one role.
struct EntryUse {
  bool is_released = false;
  bool has_refusal = false;
  bool has_waiter = false;  // It did nothing until it was first, behind an entry of its own role.
  bool is_shared = false;   // An owner went on although it was not first.
};

struct EntryGrant {
  const SessionEntry* entry;
  const Event* acquire;
  std::string key;
  std::string method;
};

class SessionLockFinder {
 public:
  SessionLockFinder(EventLog& log, const Record& record, WorldTime now)
      : log_(log), record_(record), now_(now) {}

  std::vector<Grant> find(const std::deque<SessionEntry>& entries) {
    index_work(entries);
    for (const SessionEntry& entry : entries) learn(entry, uses_[role_of_entry(entry)]);
    std::map<std::string, std::map<std::string, std::vector<EntryGrant>>> locks;  // key, store
    for (const SessionEntry& entry : entries) {
      const std::optional<EntryGrant> grant = grant_for(entry);
      if (grant && is_certain(*grant)) locks[grant->key][entry.store].push_back(*grant);
    }
    std::vector<Grant> all;
    for (auto& [key, stores] : locks) {
      for (auto& [store, grants] : stores) {
        sort_stably_by(grants, [](const EntryGrant& one) { return one.acquire->replied; });
        for (std::size_t i = 0; i < grants.size(); ++i) {
          add_operations(grants[i]);
          all.push_back(hold_of(grants[i], i + 1 < grants.size() ? &grants[i + 1] : nullptr));
          if (stores.size() > 1) all.back().lock.append(" of ").append(store);
        }
      }
    }
    return all;
  }

 private:
  /// Work is any request or file call, except those on the entries and their parents.
  void index_work(const std::deque<SessionEntry>& entries) {
    std::set<std::string> locking;
    for (const SessionEntry& entry : entries) {
      const std::string parent = parent_of_key(entry.key);
      locking.insert({entry.key, parent, parent + "/"});
    }
    const auto is_data = [&](const DataAccess& one) {
      return one.has_effect && !locking.contains(one.object);
    };
    for (const Event& event : log_.events) {
      if (!log_.is_from_application(event) || is_preamble(event) ||
          event.protocol == Protocol::output || event.action == Event::Action::received)
        continue;
      if (!is_coordination(event.protocol) || std::ranges::any_of(event.accesses, is_data))
        work_[event.client].push_back(&event);
    }
  }

  /// The owner's last work in that time; null if it did none.
  const Event* last_work(const SessionEntry& entry, WorldTime from, WorldTime to) {
    const std::vector<const Event*>& work = work_[entry.client()];
    const auto end = std::ranges::lower_bound(work, to, {}, &Event::sent);
    return end != work.begin() && (*std::prev(end))->sent >= from ? *std::prev(end) : nullptr;
  }

  void learn(const SessionEntry& entry, EntryUse& use) {
    use.is_released |= entry.was_released;
    use.has_refusal |= !entry.refusals.empty();
    if (entry.waits.empty()) return;
    const WorldTime since = entry.waits.back()->answered;
    if (entry.turn != nullptr) {
      use.has_waiter |=
          entry.watch != nullptr && last_work(entry, since, entry.turn->sent) == nullptr &&
          role_of_key(entry.predecessor, entry.creation->protocol) == role_of_entry(entry);
    } else if (entry.was_released && entry.watch == nullptr) {
      use.is_shared |= entry.release->sent - since > time_to_give_up ||
                       last_work(entry, since, entry.release->sent) != nullptr;
    }
  }

  std::optional<EntryGrant> grant_for(const SessionEntry& entry) const {
    if (entry.is_from_lock_service)
      return EntryGrant{&entry, entry.creation, parent_of_key(entry.key), "etcd's lock service"};
    const EntryUse& use = uses_.at(role_of_entry(entry));
    const bool is_etcd = entry.creation->protocol == Protocol::etcd;
    if (!use.is_released) return std::nullopt;
    if (use.has_refusal) {
      return EntryGrant{&entry, entry.creation, entry.key,
                        is_etcd ? "a key with a lease" : "an ephemeral node"};
    }
    if (!use.has_waiter || use.is_shared || entry.turn == nullptr) return std::nullopt;
    return EntryGrant{&entry, entry.turn, parent_of_key(entry.key),
                      is_etcd ? "a queue of keys" : "a queue of ephemeral nodes"};
  }

  /// In etcd, a waiter whose own key has expired also finds nobody ahead.
  bool is_certain(const EntryGrant& grant) {
    const SessionEntry& entry = *grant.entry;
    const WorldTime from = grant.acquire->answered;
    const auto is_earlier = [from](const Event* end) { return end != nullptr && end->sent < from; };
    if (from == never || grant.acquire->replied >= entry.expires || is_earlier(entry.release) ||
        is_earlier(entry.deleted_by))
      return false;
    return entry.found_gone == nullptr || last_work(entry, from, entry.found_gone->sent) != nullptr;
  }

  void add_operations(const EntryGrant& grant) {
    using Kind = LockOperation::Kind;
    const SessionEntry& entry = *grant.entry;
    const auto add = [&](const Event* event, Kind kind, bool succeeded) {
      if (event == nullptr) return;
      log_.events[event->index].locks.push_back(
          {.kind = kind,
           .lock = grant.key,
           .method = grant.method,
           .succeeded = succeeded,
           .lease = kind == Kind::acquire ? entry.ttl : Duration{}});
    };
    for (const Event* refusal : entry.refusals) add(refusal, Kind::acquire, false);
    add(grant.acquire, Kind::acquire, true);
    add(entry.release, Kind::release, entry.was_released);
    add(entry.deleted_by, Kind::remove, true);
  }

  /// No reply says when a session expired, but it had by the next grant.
  void note_loss(const SessionEntry& entry, const EntryGrant* next, TrackedGrant& grant) const {
    if (entry.deleted_by != nullptr) {
      grant.note_loss(GrantLoss::deleted, entry.deleted_by->sent);
      grant.hold.deleted_by = entry.deleted_by->index;
    }
    if (next == nullptr || next->acquire->replied >= grant.to || entry.deleted_by != nullptr)
      return;
    const WorldTime at = std::max(grant.from, next->acquire->replied);
    const bool is_early = at < entry.expires;
    if (is_early && death_of(record_, entry.creation->server, entry.creation->sent) <= at) {
      grant.note_loss(GrantLoss::server_restarted, at);
    } else if (!is_early || !record_.faults.empty()) {
      grant.note_loss(GrantLoss::expired, at);
    } else {
      // Something that no event shows has removed the key, and it may have been the owner.
      grant.to = at;
      grant.end = BeliefEnd::deadline;
    }
  }

  Grant hold_of(const EntryGrant& own, const EntryGrant* next) {
    const SessionEntry& entry = *own.entry;
    TrackedGrant grant{{.lock = own.key,
                        .key = own.key,
                        .method = own.method,
                        .hold = {.acquire = own.acquire->index, .lease = entry.ttl},
                        .from = own.acquire->answered,
                        .to = now_,
                        .expires = entry.expires}};
    const auto end_at = [&grant](WorldTime at, BeliefEnd end) {
      if (at >= grant.to) return;
      grant.to = std::max(at, grant.from);
      grant.end = end;
    };
    const WorldTime death = death_of(record_, entry.client(), entry.creation->sent);
    end_at(death, BeliefEnd::crashed);
    if (entry.found_gone != nullptr) end_at(entry.found_gone->sent, BeliefEnd::told);
    if (entry.release != nullptr && entry.release->sent <= death) {
      grant.hold.release = entry.release->index;
      end_at(entry.release->sent, BeliefEnd::released);
    }
    note_loss(entry, next, grant);
    if (grant.hold.loss != GrantLoss::none) {
      // A holder that stops in time can release only after it has reconnected, so its work counts.
      const Event* const work =
          grant.hold.release ? last_work(entry, grant.hold.lost_at, grant.to) : nullptr;
      end_at(work == nullptr ? grant.hold.lost_at : finished_at(*work, log_), BeliefEnd::deadline);
    } else if (!grant.hold.release) {
      end_at(entry.expires, BeliefEnd::deadline);
    }
    return static_cast<const Grant&>(grant);
  }

  EventLog& log_;
  const Record& record_;
  WorldTime now_;
  std::map<std::string, std::vector<const Event*>> work_;  // by client
  std::map<std::string, EntryUse> uses_;                   // by role
};

}  // namespace

std::vector<Grant> infer_session_locks(EventLog& log, const Record& record, WorldTime now) {
  const std::deque<SessionEntry> entries = session_entries(log);
  if (entries.empty()) return {};
  return SessionLockFinder(log, record, now).find(entries);
}

}  // namespace lockstep::locks
