// The keyspace: finding, changing, expiring and announcing keys.
#include "backends/redis/database.hpp"

#include <algorithm>

#include "backends/redis/functions.hpp"
#include "backends/redis/script.hpp"

namespace lockstep::redis {

Database::Database(Options options)
    : config_(options.config),
      random_(options.random),
      keeps_log_(options.keeps_log),
      node_(options.node),
      started_us_(options.started_us),
      engine_(options.engine),
      script_random_(std::make_unique<ScriptRandom>()) {}

Database::~Database() = default;

// Finding

Database::Keys::iterator Database::find_live(std::string_view key) {
  const auto found = space_->keys.find(key);
  if (found == space_->keys.end() || !dead(found->second)) return found;
  if (replication_.is_replica()) return space_->keys.end();
  expire(found->first);
  return space_->keys.end();
}

Entry* Database::read(std::string_view key) {
  Entry* const entry = peek(key);
  if (entry) note_use(*entry);
  return entry;
}

Entry* Database::peek(std::string_view key) {
  const auto found = find_live(key);
  if (found == space_->keys.end()) {
    announce(event_miss, "keymiss", key);
    return nullptr;
  }
  return &found->second;
}

Entry* Database::modify(const std::string& key) {
  const auto found = find_live(key);
  Entry* const entry = found == space_->keys.end() ? nullptr : &found->second;
  if (entry) note_use(*entry);
  if (observer_) {
    was_there_ = entry != nullptr;
    if (entry) before_ = *entry;
  }
  return entry;
}

// Changing

Entry& Database::create(const std::string& key, Value value) {
  Entry& entry = space_->keys.try_emplace(key).first->second;
  entry.value = std::move(value);
  ++space_->lasting;
  note_use(entry);
  mark_ready(key);
  announce(event_new, "new", key);
  return entry;
}

void Database::changed(const std::string& key, Entry& entry) {
  ++changes_;
  charge(key, entry);
  if (!space_->watchers.empty()) touch_watchers(key);
  if (!observer_) return;
  tell(key, was_there_ ? &before_ : nullptr, &entry, ChangeCause::command);
  before_ = entry;
  was_there_ = true;
}

void Database::set_deadline(Entry& entry, std::int64_t expires_ms) {
  space_->lasting -= entry.expires_ms == forever;
  space_->lasting += expires_ms == forever;
  entry.expires_ms = expires_ms;
}

void Database::erase(const std::string& key, ChangeCause cause) {
  auto gone = space_->keys.extract(key);
  const Entry& entry = gone.mapped();
  space_->lasting -= entry.expires_ms == forever;
  used_memory_ -= entry.cost;
  changes_ += cause == ChangeCause::command;
  if (!space_->watchers.empty()) touch_watchers(gone.key());
  const bool by_command = cause == ChangeCause::command;
  tell(gone.key(), by_command && was_there_ ? &before_ : &entry, nullptr, cause);
  if (by_command) was_there_ = false;
}

void Database::expire(const std::string& dead_key) {
  const std::string key = dead_key;  // the argument dies with its entry
  erase(key, ChangeCause::expired);
  announce(event_expired, "expired", key);
  if (keeps_log_) add_effect({"DEL", key});
}

void Database::flush_all() {
  const int selected = selected_;
  for (const auto& [index, space] : spaces_) {
    select(index);
    flush_selected();
  }
  select(selected);
}

void Database::flush_selected() {
  Keys gone;
  gone.swap(space_->keys);
  space_->lasting = 0;
  ++changes_;
  for (auto& [key, entry] : gone) {
    used_memory_ -= entry.cost;
    if (!space_->watchers.empty()) touch_watchers(key);
    tell(key, &entry, nullptr, ChangeCause::flushed);
  }
}

void Database::swap_keyspaces(int first, int second) {
  const int selected = selected_;
  ++changes_;
  if (first == second) return;
  // Watchers and blocked clients stay with the index, so for them all keys go and others come.
  for (const int index : {first, second}) {
    select(index);
    for (const auto& [key, entry] : space_->keys) {
      if (!dead(entry)) touch_watchers(key);
      tell(key, &entry, nullptr, ChangeCause::flushed);
    }
  }
  std::swap(spaces_[first].keys, spaces_[second].keys);
  std::swap(spaces_[first].lasting, spaces_[second].lasting);
  for (const int index : {first, second}) {
    select(index);
    for (const auto& [key, entry] : space_->keys) {
      if (!dead(entry)) touch_watchers(key);
      mark_ready(key);
      tell(key, nullptr, &entry, ChangeCause::command);
    }
  }
  select(selected);
}

// Announcing

void Database::tell(const std::string& key, const Entry* before, const Entry* after,
                    ChangeCause cause) {
  if (!observer_ || loading_) return;
  const bool by_command = cause == ChangeCause::command || cause == ChangeCause::flushed;
  observer_(Change{key, before, after, cause, by_command ? acting_session_ : 0, selected_});
}

void Database::announce(Event kind, std::string_view event, std::string_view key) {
  if ((config_.events & kind) == 0 || subscriptions_.empty() || loading_) return;
  const std::string db = "@" + std::to_string(selected_) + "__:";
  if ((config_.events & event_keyspace) != 0) {
    publish(Topic::channel, "__keyspace" + db + std::string(key), event);
  }
  if ((config_.events & event_keyevent) != 0) {
    publish(Topic::channel, "__keyevent" + db + std::string(event), key);
  }
}

std::int64_t Database::publish(Topic topic, std::string_view channel, std::string_view message) {
  return subscriptions_.publish(topic, channel, message, [this](Session& session) {
    session.pushes_first = true;
    wake(session);
  });
}

void Database::wake(Session& session) {
  if (std::find(woken_.begin(), woken_.end(), &session) == woken_.end()) {
    woken_.push_back(&session);
  }
}

// The end of sessions, and of dead keys

void Database::connect(Session& session, std::int64_t now_us) {
  session.authenticated = config_.password.empty();
  session.connected_us = session.active_us = now_us;
  sessions_.push_back(&session);
}

void Database::disconnect(Session& session) {
  std::erase(sessions_, &session);
  discard(session);
  subscriptions_.remove_all(session);
  std::erase(woken_, &session);
}

void Database::active_expire_cycle(std::int64_t now_us) {
  if (replication_.is_replica()) return;
  now_us_ = now_us;
  script_us_ = 0;
  for (const auto& [index, space] : spaces_) {
    select(index);
    expire_some();
  }
  flush_effects();
}

void Database::expire_some() {
  // As Redis does with its default effort: twenty keys with a deadline at a time, in a walk
  // around the keyspace, again and again while more than a tenth of them were dead.
  constexpr std::int64_t keys_per_round = 20;
  std::int64_t sampled = 0;
  std::int64_t expired = 0;
  do {
    sampled = 0;
    expired = 0;
    const std::int64_t wanted = std::min(keys_per_round, space_->expiring());
    auto at = space_->keys.lower_bound(space_->expiry_cursor);
    while (sampled < wanted) {
      if (at == space_->keys.end()) at = space_->keys.begin();
      const auto here = at++;
      if (here->second.expires_ms == forever) continue;
      ++sampled;
      if (!dead(here->second)) continue;
      ++expired;
      expire(here->first);
    }
    space_->expiry_cursor.clear();
    if (at != space_->keys.end()) space_->expiry_cursor = at->first;
  } while (sampled > 0 && expired * 10 > sampled);
}

// Loading

Reply Database::replay(Session& session, const Words& words, std::int64_t now_us) {
  const bool keeps_log = std::exchange(keeps_log_, false);
  loading_ = true;
  Reply reply = execute(session, words, now_us);
  loading_ = false;
  keeps_log_ = keeps_log;
  return reply;
}

void Database::finish_loading(std::int64_t now_us) {
  now_us_ = now_us;
  script_us_ = 0;
  if (replication_.is_replica()) return;
  for (auto& [index, space] : spaces_) {
    select(index);
    std::erase_if(space.keys, [this](const auto& key) { return dead(key.second); });
    space.lasting = 0;
    for (auto& [key, entry] : space.keys) {
      space.lasting += entry.expires_ms == forever;
      tell(key, nullptr, &entry, ChangeCause::restart);
    }
  }
  if (charging_) charge_all();
}

}  // namespace lockstep::redis
