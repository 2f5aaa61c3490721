#include "programs/events/stored_locks.hpp"

#include <algorithm>

#include "core/without_ids.hpp"
#include "formats/protocols/http_stores/store_names.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::events {
namespace {

/// Two readings of the clock for one request differ by less.
constexpr Duration least_lease = 10ms;
/// A client that has seen one version for this long has waited for its holder.
constexpr Duration least_wait = 1s;
/// It keeps the search linear.
constexpr int most_examined_writes = 64;

const Field* field_named(const std::vector<Field>& fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &Field::name);
  return found == fields.end() ? nullptr : &*found;
}

bool is_blank(const Field& field) {
  return !field.is_relative &&
         (field.value.bytes.empty() || field.value == protocols::boolean_value(false));
}

bool is_lease_object(const Event& event, const DataAccess& access) {
  return event.protocol == Protocol::kubernetes &&
         access.object.starts_with(protocols::lease_object_prefix);
}

/// The lease of a write that moves a time, on the condition that this time has passed.
Duration lease_of_takeover(const DataAccess& write) {
  if (!write.earlier_than) return {};
  const Field* const field = field_named(write.values, write.earlier_than->name);
  if (field == nullptr || !field->time || !write.earlier_than->time) return {};
  const Duration lease = *field->time - *write.earlier_than->time;
  return lease < least_lease ? Duration() : lease;
}

/// The first future time among the values. A later one may be for the store's own cleanup.
WallTime deadline_in(const std::vector<Field>& values, WallTime now) {
  WallTime first = now;
  for (const Field& field : values) {
    if (field.time > now + least_lease && (first == now || field.time < first)) first = *field.time;
  }
  return first;
}

/// Whether the write undoes what a holder has written: it clears a field, moves a time back, or
/// only adds a flag.
bool undoes(const DataAccess& write, const std::vector<Field>& held, bool is_holder) {
  const bool is_partial =
      write.key_fields > 0 && field_named(write.values, write.where.front().name) == nullptr;
  const bool clears = std::ranges::any_of(held, [&](const Field& before) {
    if (is_blank(before)) return false;
    const Field* const after = field_named(write.values, before.name);
    if (after == nullptr) return is_holder && !is_partial;
    if (!before.time || after->is_relative) return is_blank(*after);
    return !after->time || (is_holder && after->time < before.time);
  });
  if (clears || !is_partial || write.values.size() != 1) return clears;
  const Field& flag = write.values.front();
  return field_named(held, flag.name) == nullptr &&
         protocols::is_one_of(flag.value.bytes, {"1", "t", "true"});
}

}  // namespace

template <class Predicate>
const StoredLocks::Write* StoredLocks::Item::last(const Moment& moment, Predicate is_wanted) const {
  auto write = writes.lower_bound(moment);
  for (int count = 0; write != writes.begin() && count < most_examined_writes; ++count) {
    if (is_wanted((--write)->second)) return &write->second;
  }
  return nullptr;
}

/// It has written as a holder, and has not looked at the item since another client wrote it.
bool StoredLocks::Item::thinks_it_holds(const Event& event) const {
  const Write* const own = last({event.sent, event.index}, [&](const Write& one) {
    return one.event->client == event.client;
  });
  if (own == nullptr || own->role > Role::renews) return false;
  const auto next = writes.upper_bound(moment_of(*own->event));
  const auto seen = looks.find(event.client);
  if (next == writes.end() || seen == looks.end()) return true;
  const auto look = seen->second.lower_bound(next->first.first);
  return look == seen->second.end() || *look > event.sent;
}

/// At its last look, the item was free, past its deadline, or had not changed for a while.
bool StoredLocks::Item::seemed_free_to(const Event& event) const {
  const auto seen = looks.find(event.client);
  if (seen == looks.end() || *seen->second.begin() > event.sent) return false;
  const WorldTime look = *std::prev(seen->second.upper_bound(event.sent));
  const Write* const write = last({look, event.index}, [](const Write&) { return true; });
  if (write == nullptr || write->role == Role::frees) return true;
  const WallTime deadline = deadline_in(write->values, write->event->clock);
  return (deadline > write->event->clock && deadline <= event.clock) ||
         look - *seen->second.lower_bound(write->event->replied) >= least_wait;
}

StoredLocks::Moment StoredLocks::moment_of(const Event& event) {
  return {event.replied == never ? event.sent : event.replied, event.index};
}

std::string StoredLocks::name_of(const Event& event, const DataAccess& access) const {
  if (!access.range_end.empty() || event.action == Event::Action::subscribe) return "";
  // Every creation in Kubernetes is conditional, so that shows no intent to lock.
  if (event.protocol == Protocol::kubernetes)
    return is_lease_object(event, access) && !access.object.ends_with('/') ? access.object : "";
  if (event.protocol == Protocol::consul && sessions_.governs(access)) return "";
  if (event.protocol != Protocol::dynamodb) return access.object;
  const auto keys = keys_.find(access.object);
  if (keys == keys_.end()) return "";
  std::string name = access.object;
  for (const std::string& key : keys->second) {
    const Field* const field =
        field_named(access.key_fields > 0 ? access.where : access.values, key);
    if (field == nullptr) return "";
    name += "/" + field->value.bytes;
  }
  return name;
}

/// The API says what a Lease means, so only its holder matters.
StoredLocks::Role StoredLocks::role_in_lease(const Item& item, const Event& event,
                                             const DataAccess& write) {
  const Field* const holder = field_named(write.values, protocols::lease_holder_field);
  if (holder == nullptr && event.name == "PATCH")
    return field_named(write.values, protocols::lease_renewal_field) ? Role::renews : Role::edits;
  if (holder == nullptr || is_blank(*holder)) return Role::frees;
  const Write* const own = item.last({event.sent, event.index}, [&](const Write& one) {
    return one.event->client == event.client &&
           field_named(one.values, protocols::lease_holder_field) != nullptr;
  });
  const bool is_same =
      own != nullptr && field_named(own->values, holder->name)->value == holder->value;
  return is_same && write.kind != DataAccess::Kind::create && item.thinks_it_holds(event)
             ? Role::renews
             : Role::takes;
}

StoredLocks::Role StoredLocks::role_of(const Item& item, const Event& event,
                                       const DataAccess& write) {
  if (write.kind == DataAccess::Kind::remove) return Role::frees;
  if (is_lease_object(event, write)) return role_in_lease(item, event, write);
  if (write.kind == DataAccess::Kind::create || lease_of_takeover(write) > 0s) return Role::takes;
  const bool is_holder = item.thinks_it_holds(event);
  const Write* const held = item.last(moment_of(event), [&](const Write& one) {
    return one.role == Role::takes && (!is_holder || one.event->client == event.client);
  });
  const Write* const previous = item.last(moment_of(event), [](const Write&) { return true; });
  const bool has_written =
      is_holder && previous != nullptr && previous->event->client == event.client;
  if ((held != nullptr && undoes(write, held->values, is_holder)) ||
      (has_written && undoes(write, previous->values, true)))
    return Role::frees;
  if (is_holder) return Role::renews;
  const bool is_free = previous == nullptr || previous->role == Role::frees;
  return is_free || item.seemed_free_to(event) ? Role::takes : Role::edits;
}

/// A patch need not repeat the duration. Some rivals count from `renewTime`, which may be old when
/// the request is sent.
Duration StoredLocks::length_of_lease(const Item& item, const Event& event,
                                      const DataAccess& write) {
  constexpr Duration usual_lag = 100ms;
  const auto seconds_in = [](const std::vector<Field>& values) {
    const Field* const field = field_named(values, protocols::lease_seconds_field);
    return field ? protocols::parse_number<std::uint32_t>(field->value.bytes).value_or(0) : 0;
  };
  const Write* const earlier =
      item.last(moment_of(event), [&](const Write& one) { return seconds_in(one.values) > 0; });
  const bool has_own = seconds_in(write.values) > 0 || earlier == nullptr;
  const Duration lease = std::chrono::seconds(seconds_in(has_own ? write.values : earlier->values));
  const Field* const renewed = field_named(write.values, protocols::lease_renewal_field);
  const Duration lag = renewed && renewed->time ? event.clock - *renewed->time : Duration();
  return lag < usual_lag || lease == 0s ? lease : std::max(lease - lag, least_lease);
}

void StoredLocks::learn(const Event& event) {
  if (event.protocol == Protocol::consul) sessions_.learn(event);
  for (const DataAccess& access : event.accesses) {
    if (access.key_fields > 0 && !keys_.contains(access.object)) {
      for (std::size_t i = 0; i < access.key_fields; ++i)
        keys_[access.object].push_back(access.where[i].name);
    }
    const std::string name = name_of(event, access);
    const bool may_lock =
        is_lease_object(event, access) || (access.writes() && access.is_conditional);
    if (name.empty() || event.replied == never || (!may_lock && !items_.contains(name))) continue;
    Item& item = items_[name];
    Family& family = families_[without_ids(name)];
    if (lease_of_takeover(access) > 0s && family.deadline.empty()) {
      family.is_lock = true;
      family.deadline = access.earlier_than->name;
      family.grace = event.clock - *access.earlier_than->time;
    }
    if (!access.writes() || !access.has_effect) {
      if (event.result.is_ok()) item.looks[event.client].insert(event.replied);
    } else if (!item.writes.contains(moment_of(event))) {
      const Role role = role_of(item, event, access);
      family.is_lock |= role == Role::frees && item.thinks_it_holds(event);
      family.is_data |= role == Role::edits && family.deadline.empty();
      item.writes.emplace(moment_of(event), Write{&event, role, access.values});
    }
  }
}

std::optional<LockOperation> StoredLocks::operation_of(const Event& event,
                                                       const DataAccess& access) const {
  using Kind = LockOperation::Kind;
  const std::string name = name_of(event, access);
  const bool is_lease = is_lease_object(event, access);
  const bool creates = access.kind == DataAccess::Kind::create;
  const auto known = items_.find(name);
  if (name.empty() || (known == items_.end() && !creates && lease_of_takeover(access) == 0s))
    return std::nullopt;
  static const Item unknown_item;
  const Item& item = known == items_.end() ? unknown_item : known->second;
  const auto related = families_.find(without_ids(name));
  const Family family = related == families_.end() ? Family() : related->second;
  LockOperation lock{.kind = Kind::check,
                     .scope = is_lease ? LockOperation::Scope::row : LockOperation::Scope::key,
                     .lock = name,
                     .method = is_lease ? "a Lease" : "a conditional write"};
  if (!access.writes()) return lock;
  const bool is_lock =
      is_lease || (family.is_lock && !family.is_data) || lease_of_takeover(access) > 0s;
  if (!is_lock && !creates && access.kind != DataAccess::Kind::remove) return std::nullopt;
  // A client that got an error does not know that it has the lock.
  lock.succeeded = access.has_effect && event.result.is_ok();
  const Role role = role_of(item, event, access);
  if (role == Role::edits && access.has_effect) return std::nullopt;
  if (role == Role::frees) {
    lock.kind = access.is_conditional ? Kind::release : Kind::remove;
    lock.succeeded = access.has_effect;
    return creates ? std::nullopt : std::optional(lock);
  }
  lock.kind = role == Role::renews ? Kind::renew : Kind::acquire;
  if (!is_lease && !access.is_conditional) lock.method = "a write without a condition";
  const Field* const deadline = field_named(access.values, family.deadline);
  lock.lease = is_lease                         ? length_of_lease(item, event, access)
               : lease_of_takeover(access) > 0s ? lease_of_takeover(access)
               : deadline && deadline->time     ? *deadline->time + family.grace - event.clock
                                            : deadline_in(access.values, event.clock) - event.clock;
  lock.lease = std::chrono::round<std::chrono::milliseconds>(std::max(lock.lease, Duration()));
  for (const Field& field : access.values) {
    const bool is_token = is_lease ? field.name == protocols::lease_holder_field : !field.time;
    if (is_token && role != Role::renews) lock.owner += field.value.bytes;
  }
  return lock;
}

void StoredLocks::add_locks(Event& event) const {
  event.locks.clear();
  if (event.protocol == Protocol::consul) sessions_.add_locks(event);
  for (DataAccess& access : event.accesses) {
    const bool lacks_key = event.protocol == Protocol::dynamodb && access.key_fields == 0;
    if (lacks_key && !name_of(event, access).empty()) {
      for (const std::string& key : keys_.at(access.object)) {
        access.where.insert(access.where.begin() + static_cast<std::ptrdiff_t>(access.key_fields++),
                            *field_named(access.values, key));
      }
    }
    if (std::optional<LockOperation> lock = operation_of(event, access))
      event.locks.push_back(std::move(*lock));
  }
}

}  // namespace lockstep::events
