#include "checker/usage/lock_keys.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "checker/usage/holders.hpp"

namespace lockstep {
namespace {

using KeySet = std::set<std::string>;
using ValuesByKey = std::map<std::string, std::string>;
using KeysByLock = std::map<std::string, KeySet>;

/// For each belief, the keys that its process created since its previous hold of that lock began,
/// and has not deleted itself. A key that has expired still counts, because the process may have
/// been paused before it reported the hold.
std::vector<ValuesByKey> created_before_holds(const Record& record,
                                              const KeySet& conditional_keys) {
  std::vector<ValuesByKey> created;
  std::map<std::int64_t, std::map<std::string, const ServiceEvent*>> own;  // by process and key
  std::map<std::pair<std::int64_t, std::string>, WorldTime> previous_hold;
  auto next = record.service.begin();
  for (const Belief& belief : record.beliefs) {
    for (; next != record.service.end() && next->at <= belief.from; ++next) {
      if (next->by < 0 || next->by != next->holder || !conditional_keys.contains(next->lock))
        continue;
      if (next->change == GrantChange::granted) own[next->by][next->lock] = &*next;
      if (next->change == GrantChange::released) own[next->by].erase(next->lock);
    }
    const WorldTime since =
        std::exchange(previous_hold[{belief.process, belief.lock}], belief.from);
    ValuesByKey& keys = created.emplace_back();
    for (const auto& [key, grant] : own[belief.process]) {
      if (grant->at >= since) keys[key] = grant->owner;
    }
  }
  return created;
}

/// For each lock, the keys that were created before every hold that had any. A broken lock may let
/// a client in without a key, but not most of the time.
KeysByLock keys_of_all_holds(const Record& record, const std::vector<ValuesByKey>& created) {
  KeysByLock common;
  std::map<std::string, std::int64_t> majority;
  for (std::size_t i = 0; i < created.size(); ++i) {
    const std::string& lock = record.beliefs[i].lock;
    majority[lock] += created[i].empty() ? -1 : 1;
    if (created[i].empty()) continue;
    const auto [keys, is_first] = common.try_emplace(lock);
    if (is_first) {
      for (const auto& [key, value] : created[i]) keys->second.insert(key);
    }
    std::erase_if(keys->second, [&](const std::string& key) { return !created[i].contains(key); });
  }
  std::erase_if(common, [&](const auto& entry) { return majority[entry.first] < 0; });
  return common;
}

/// The keys that were deleted or timed out. A counter of fencing tokens is only ever overwritten.
KeySet keys_that_ended(const Record& record) {
  KeySet ended;
  for (const ServiceEvent& event : record.service) {
    const bool timed_out = event.change == GrantChange::expired && event.by < 0;
    if (timed_out || event.change == GrantChange::released) ended.insert(event.lock);
  }
  return ended;
}

/// A key that gains a second member keeps its first, so its value names no single owner.
KeySet keys_with_several_members(const Record& record) {
  KeySet keys;
  for (std::size_t i = 1; i < record.service.size(); ++i) {
    const ServiceEvent& old = record.service[i - 1];
    const ServiceEvent& next = record.service[i];
    const bool is_replaced = old.change == GrantChange::expired && old.by >= 0 &&
                             next.change == GrantChange::granted && next.lock == old.lock;
    if (is_replaced && old.owner.size() > 2 && next.owner.find(", ") != std::string::npos &&
        next.owner.find(old.owner.substr(1, old.owner.size() - 2)) != std::string::npos)
      keys.insert(old.lock);
  }
  return keys;
}

/// With nested locks, the outer lock's key also precedes each hold of the inner lock.
void remove_keys_of_other_locks(KeysByLock& candidates) {
  for (bool changed = true; changed;) {
    KeySet taken;
    for (const auto& [lock, keys] : candidates) {
      if (keys.size() == 1) taken.insert(*keys.begin());
    }
    changed = false;
    for (auto& [lock, keys] : candidates) {
      if (keys.size() < 2) continue;
      changed |= std::erase_if(keys, [&](const auto& key) { return taken.contains(key); }) > 0;
    }
  }
}

/// A leader keeps one grant for many holds, one after the other. For each belief, this returns the
/// grant that its process has kept from an earlier hold; null if there is none.
std::vector<const ServiceEvent*> kept_grants(const Record& record,
                                             const std::map<std::string, std::string>& locks) {
  std::vector<const ServiceEvent*> kept;
  std::map<std::string, const ServiceEvent*> live;  // by lock
  std::map<std::pair<std::int64_t, std::string>, WorldTime> previous_end;
  auto next = record.service.begin();
  for (const Belief& belief : record.beliefs) {
    for (; next != record.service.end() && next->at <= belief.from; ++next) {
      const auto lock = locks.find(next->lock);
      if (lock == locks.end() || next->change == GrantChange::renewed) continue;
      live[lock->second] = next->change == GrantChange::granted ? &*next : nullptr;
    }
    const ServiceEvent* const grant = live[belief.lock];
    const WorldTime end = std::exchange(previous_end[{belief.process, belief.lock}], belief.to);
    const bool is_kept = grant != nullptr && grant->holder == belief.process && end <= belief.from;
    kept.push_back(is_kept ? grant : nullptr);
  }
  return kept;
}

}  // namespace

LockKeys::LockKeys(const Record& record, const KeySet& conditional_keys) {
  std::vector<ValuesByKey> created = created_before_holds(record, conditional_keys);
  KeysByLock candidates = keys_of_all_holds(record, created);
  for (const auto& [lock, keys] : candidates) possible_.insert(keys.begin(), keys.end());
  remove_keys_of_other_locks(candidates);
  for (const Belief& belief : record.beliefs) {
    if (allows_several_holders(belief)) candidates.erase(belief.lock);
  }
  const KeySet collections = keys_with_several_members(record);
  const KeySet ended = keys_that_ended(record);
  std::map<std::string, std::vector<std::string>> claims;  // locks, by key
  for (auto& [lock, keys] : candidates) {
    if (keys.size() > 1) std::erase_if(keys, [&](const auto& key) { return !ended.contains(key); });
    if (keys.size() == 1) claims[*keys.begin()].push_back(lock);
  }
  for (const auto& [key, locks] : claims) {
    if (locks.size() == 1 && !collections.contains(key)) locks_[key] = locks.front();
  }
  const std::vector<const ServiceEvent*> kept = kept_grants(record, locks_);
  for (std::size_t i = 0; i < created.size(); ++i) {
    const Belief& belief = record.beliefs[i];
    std::erase_if(created[i], [&](const auto& entry) {
      const auto lock = locks_.find(entry.first);
      return lock == locks_.end() || lock->second != belief.lock;
    });
    if (!created[i].empty()) owners_.try_emplace(belief.owner, created[i].begin()->second);
    if (kept[i] != nullptr) owners_.try_emplace(belief.owner, kept[i]->owner);
  }
}

void LockKeys::settle(Record& record) const {
  std::erase_if(record.service,
                [this](const ServiceEvent& event) { return !locks_.contains(event.lock); });
  for (ServiceEvent& event : record.service) event.lock = locks_.at(event.lock);
  const auto service_owner = [this](const std::string& provisional) {
    const auto found = owners_.find(provisional);
    return found == owners_.end() ? std::string() : found->second;
  };
  for (Belief& belief : record.beliefs) {
    belief.holder = belief.owner;
    belief.owner = service_owner(belief.holder);
  }
  for (Op& op : record.history) op.owner = service_owner(op.owner);
}

}  // namespace lockstep
