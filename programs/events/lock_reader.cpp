#include "programs/events/lock_reader.hpp"

#include <algorithm>
#include <optional>

#include "formats/protocols/redis_commands.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::events {
namespace {

using AccessKind = DataAccess::Kind;
using OperationKind = LockOperation::Kind;

/// All that one event did to one key, in order.
struct KeyChanges {
  std::string key;
  bool was_read = false;
  bool was_absent = false;  // by its first access
  const DataAccess* first_write = nullptr;
  const DataAccess* removal = nullptr;
  const DataAccess* expiry = nullptr;
};

std::vector<KeyChanges> changes_by_key(const Event& event) {
  std::vector<KeyChanges> all;
  std::map<std::string_view, std::size_t> positions;
  for (const DataAccess& access : event.accesses) {
    const auto [position, is_first] = positions.try_emplace(access.object, all.size());
    if (is_first) all.push_back({access.object});
    KeyChanges& changes = all[position->second];
    if (!access.writes()) {
      changes.was_read = true;
      changes.was_absent |= is_first && !access.has_effect && access.where.empty();
    } else if (access.kind == AccessKind::remove) {
      changes.removal = &access;
    } else if (changes.first_write == nullptr && access.kind != AccessKind::expire) {
      changes.first_write = &access;
    }
    if (access.ttl > 0s) changes.expiry = &access;
  }
  return all;
}

/// A lock stores its owner as the value of a key, or as the only field of a hash.
std::string owner_in(const DataAccess& write) {
  if (write.where.size() == 1) return write.where.front().name;
  return write.where.empty() && write.values.size() == 1 ? write.values.front().value.bytes : "";
}

bool is_acquisition(const KeyChanges& changes, const LockOperation& lock) {
  const DataAccess* const write = changes.first_write;
  if (write == nullptr) return false;
  if (write->kind == AccessKind::create && write->where.empty()) return true;
  // A script is atomic, so its own test is as good as NX.
  return changes.was_absent && changes.expiry != nullptr &&
         std::ranges::count(lock.arguments, owner_in(*write)) > 0;
}

std::optional<LockOperation> operation_on(const KeyChanges& changes, const Event& event) {
  const bool is_script = !event.script.empty();
  LockOperation lock{.lock = changes.key, .method = "a script"};
  if (is_script) lock.arguments = protocols::script_arguments(event);
  if (changes.expiry != nullptr) lock.lease = changes.expiry->ttl;
  if (changes.first_write != nullptr) lock.owner = owner_in(*changes.first_write);
  if (is_acquisition(changes, lock)) {
    lock.succeeded = changes.first_write->has_effect;
    if (!is_script) lock.method = event.name == "SET" ? "SET NX" : event.name;
  } else if (changes.removal != nullptr) {
    const bool compares = changes.removal->is_conditional;
    lock.kind = changes.was_read || compares ? OperationKind::release : OperationKind::remove;
    lock.succeeded = changes.removal->has_effect;
  } else if (changes.expiry != nullptr) {
    lock.kind = OperationKind::renew;
    lock.succeeded = changes.expiry->has_effect;
  } else if (changes.was_read && changes.first_write == nullptr) {
    lock.kind = OperationKind::check;
  } else {
    return std::nullopt;
  }
  return lock;
}

std::vector<LockOperation> operations_on_keys(const Event& event) {
  std::vector<LockOperation> locks;
  if (event.result.status == EventResult::Status::skipped) return locks;
  for (const KeyChanges& changes : changes_by_key(event)) {
    if (std::optional<LockOperation> lock = operation_on(changes, event)) {
      locks.push_back(std::move(*lock));
    }
  }
  return locks;
}

}  // namespace

void LockReader::learn(const Event& event) {
  if (event.protocol == Protocol::nats) return;
  if (is_http_store(event.protocol)) return stored_locks_.learn(event);
  if (event.protocol != Protocol::redis) return lease_rows_.learn(event);
  if (event.script.empty()) return;
  for (const LockOperation& lock : operations_on_keys(event)) {
    const auto key = std::ranges::find(event.parameters, lock.lock, &Datum::bytes);
    if (!lock.succeeded || lock.kind > OperationKind::renew || key == event.parameters.end()) {
      continue;
    }
    // A reentrant lock's scripts only renew the key while another hold remains.
    const Purpose seen{lock.kind, static_cast<std::size_t>(key - event.parameters.begin())};
    Purpose& known = purposes_.try_emplace(event.script, seen).first->second;
    if (seen.kind < known.kind) known = seen;
  }
}

void LockReader::add_locks(Event& event) const {
  if (event.protocol == Protocol::nats) return;  // Its decoder has done that.
  if (!is_data_store(event.protocol)) return;
  if (is_http_store(event.protocol)) return stored_locks_.add_locks(event);
  if (event.protocol != Protocol::redis) {
    std::erase_if(event.locks, [](const LockOperation& lock) {
      return lock.scope == LockOperation::Scope::row;
    });
    return lease_rows_.add_locks(event);
  }
  event.locks = operations_on_keys(event);
  const auto purpose = purposes_.find(event.script);
  if (purpose == purposes_.end() || purpose->second.key >= event.parameters.size()) return;
  const std::string& key = event.parameters[purpose->second.key].bytes;
  // If the script's commands are unknown, so is whether it acquired the lock.
  if (!event.is_observed && purpose->second.kind == OperationKind::release) {
    event.locks.push_back({.kind = OperationKind::release,
                           .lock = key,
                           .arguments = protocols::script_arguments(event)});
  }
  if (!event.is_observed && purpose->second.kind == OperationKind::renew) {
    const std::vector<std::vector<Datum>>& reply = event.result.rows;
    event.locks.push_back({.kind = OperationKind::renew,
                           .lock = key,
                           .succeeded = event.result.is_ok() && !reply.empty() &&
                                        protocols::is_truthy(reply[0].at(0)),
                           .arguments = protocols::script_arguments(event)});
  }
  for (LockOperation& lock : event.locks) {
    if (lock.lock == key && lock.kind == OperationKind::check) lock.kind = purpose->second.kind;
  }
}

}  // namespace lockstep::events
