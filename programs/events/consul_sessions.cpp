#include "programs/events/consul_sessions.hpp"

#include <algorithm>

#include "formats/protocols/http_stores/store_names.hpp"

namespace lockstep::events {
namespace {

/// Empty if the access is about a key.
std::string id_of_session(const DataAccess& access) {
  const std::string_view prefix = protocols::consul_session_prefix;
  return access.object.starts_with(prefix) ? access.object.substr(prefix.size()) : "";
}

/// The session that acquires or releases the key; empty for any other access.
std::string session_at_key(const DataAccess& access) {
  const auto is_session = [](const Field& one) {
    return one.name == protocols::consul_session_field;
  };
  if (std::ranges::none_of(access.values, is_session)) return "";
  const std::vector<Field>& fields = access.where.empty() ? access.values : access.where;
  const auto found = std::ranges::find_if(fields, is_session);
  return found == fields.end() ? "" : found->value.bytes;
}

LockOperation session_lock(LockOperation::Kind kind, const std::string& key, const std::string& id,
                           bool succeeded) {
  return {.kind = kind,
          .scope = LockOperation::Scope::row,
          .lock = key,
          .method = "a Consul session",
          .succeeded = succeeded,
          .owner = id};
}

}  // namespace

bool ConsulSessions::governs(const DataAccess& access) const {
  return access.object.starts_with(protocols::consul_session_prefix) ||
         keys_.contains(access.object) || !session_at_key(access).empty();
}

void ConsulSessions::learn(const Event& event) {
  for (const DataAccess& access : event.accesses) {
    if (const std::string id = id_of_session(access); !id.empty() && access.ttl > 0s)
      sessions_[id].ttl = access.ttl;
    const std::string id = session_at_key(access);
    if (id.empty()) continue;
    auto& acquirers = keys_[access.object];
    if (!access.has_effect) continue;
    if (access.where.empty()) acquirers[event.replied] = id;
    sessions_[id].client = event.client;
    sessions_[id].keys[access.object][event.replied] = access.where.empty();
  }
}

void ConsulSessions::add_locks_of_session(const DataAccess& access, Event& event) const {
  using Kind = LockOperation::Kind;
  const auto found = sessions_.find(id_of_session(access));
  if (found == sessions_.end() || !access.writes()) return;
  const auto& [id, session] = *found;
  const Kind kind = access.kind == DataAccess::Kind::expire ? Kind::renew
                    : event.client == session.client        ? Kind::release
                                                            : Kind::remove;
  for (const auto& [key, changes] : session.keys) {
    const auto later = changes.upper_bound(event.sent);
    if (later == changes.begin() || !std::prev(later)->second) continue;
    // Consul also confirms the end of a session that has expired, and has lost its keys to others.
    const bool has_key = std::prev(keys_.at(key).upper_bound(event.sent))->second == id;
    event.locks.push_back(session_lock(kind, key, id, access.has_effect && has_key));
    if (kind == Kind::renew) event.locks.back().lease = session.ttl;
  }
}

void ConsulSessions::add_locks(Event& event) const {
  using Kind = LockOperation::Kind;
  for (const DataAccess& access : event.accesses) {
    add_locks_of_session(access, event);
    const std::string id = session_at_key(access);
    if (id.empty()) {
      if (access.kind == DataAccess::Kind::remove && keys_.contains(access.object))
        event.locks.push_back(session_lock(Kind::remove, access.object, "", access.has_effect));
    } else if (access.where.empty()) {
      // A client that got an error does not know that it has the lock.
      const bool is_granted = access.has_effect && event.result.is_ok();
      event.locks.push_back(session_lock(Kind::acquire, access.object, id, is_granted));
      if (sessions_.contains(id)) event.locks.back().lease = sessions_.at(id).ttl;
    } else {
      event.locks.push_back(session_lock(Kind::release, access.object, id, access.has_effect));
    }
  }
}

}  // namespace lockstep::events
