#include "programs/events/lease_rows.hpp"

#include <algorithm>
#include <optional>

#include "formats/protocols/values.hpp"

namespace lockstep::events {
namespace {

/// Two readings of the clock for one statement differ by less.
constexpr Duration shortest_lease = 10ms;
/// Rows that are deleted at this age are a history, because nobody waits so long for a dead holder.
constexpr Duration shortest_retention = 7 * 24h;

const Field* find_field(const std::vector<Field>& fields, const std::string& name) {
  const auto found = std::ranges::find(fields, name, &Field::name);
  return found == fields.end() ? nullptr : &*found;
}

/// The time that the write gives to the column.
std::optional<WallTime> new_time(const DataAccess& write, const std::string& column) {
  const Field* const field = find_field(write.values, column);
  return field == nullptr ? std::nullopt : field->time;
}

/// Only the server knows which value of `INSERT INTO t VALUES (...)` names the row.
bool takes_over_without_column_names(const DataAccess& access) {
  const auto is_unnamed_time = [](const Field& field) { return field.name.empty() && field.time; };
  return access.earlier_than && std::ranges::any_of(access.values, is_unnamed_time);
}

/// The names of the rows that the statement is about. It has none if they cannot be identified.
std::vector<std::string> row_names(const std::set<std::string>& keys, const DataAccess& access,
                                   const Event& event) {
  const EventResult& result = event.result;
  std::vector<std::string> names;
  if (access.server_picks_rows) {
    for (std::size_t i = 0; i < result.rows.size() && !result.columns.empty(); ++i) {
      if (keys != std::set{result.columns.front()}) break;
      names.push_back(access.object + " WHERE " + result.columns.front() + " = " +
                      protocols::sql_literal(result.rows[i].at(0)));
    }
    return names;
  }
  if (result.row_count > 1) return names;
  std::string condition;
  for (const std::string& key : keys) {
    const Field* const field =
        find_field(access.kind == DataAccess::Kind::create ? access.values : access.where, key);
    if (field == nullptr || field->value.is_null()) return names;
    condition += (condition.empty() ? " WHERE " : " AND ") + key + " = " +
                 protocols::sql_literal(field->value);
  }
  return {access.object + condition};
}

}  // namespace

void LeaseRows::learn(const Event& event) {
  for (const DataAccess& access : event.accesses) {
    if (!access.writes() || !access.earlier_than || tables_.contains(access.object)) continue;
    const std::string& column = access.earlier_than->name;
    const WallTime limit = access.earlier_than->time.value_or(event.clock);
    Table table{
        column, {}, event.clock - limit < shortest_lease ? Duration() : event.clock - limit};
    if (access.server_picks_rows) {
      if (event.result.columns.empty()) continue;
      table.keys = {event.result.columns.front()};
    } else {
      for (const Field& field : access.where) {
        if (find_field(access.values, field.name) == nullptr) table.keys.insert(field.name);
      }
    }
    // Deleting all old rows is only housekeeping.
    const bool frees_row = access.kind == DataAccess::Kind::remove && !table.keys.empty() &&
                           !access.server_picks_rows && table.grace < shortest_retention;
    if (frees_row || new_time(access, column).value_or(limit) - limit >= shortest_lease) {
      tables_[access.object] = std::move(table);
    }
  }
}

void LeaseRows::add_locks(Event& event) const {
  if (event.result.status == EventResult::Status::skipped) return;
  for (const DataAccess& access : event.accesses) {
    const auto table = tables_.find(access.object);
    if (takes_over_without_column_names(access)) {
      event.locks.push_back({.scope = LockOperation::Scope::row,
                             .lock = "a row of " + access.object,
                             .method = "a lease row",
                             .succeeded = access.has_effect,
                             .is_identified = false});
    } else if (access.writes() && table != tables_.end()) {
      add_operations(table->second, access, event);
    }
  }
}

void LeaseRows::add_operations(const Table& table, const DataAccess& access, Event& event) {
  using Kind = LockOperation::Kind;
  const bool is_takeover = access.earlier_than && access.earlier_than->name == table.deadline;
  const bool removes = access.kind == DataAccess::Kind::remove;
  if (removes ? is_takeover : find_field(access.values, table.deadline) == nullptr) return;
  LockOperation lock{
      .scope = LockOperation::Scope::row, .method = "a lease row", .succeeded = access.has_effect};
  const WallTime expired_before =
      is_takeover ? access.earlier_than->time.value_or(event.clock) : event.clock - table.grace;
  const WallTime deadline = new_time(access, table.deadline).value_or(expired_before);
  lock.lease = std::chrono::round<std::chrono::milliseconds>(deadline - expired_before);
  for (const Field& field : access.where) {
    if (!table.keys.contains(field.name)) lock.arguments.push_back(field.value.bytes);
  }
  const bool acquires = is_takeover || access.kind == DataAccess::Kind::create;
  if (lock.lease < shortest_lease) {
    if (acquires) return;
    lock.kind = lock.arguments.empty() ? Kind::remove : Kind::release;
    lock.lease = {};
  } else if (acquires) {
    for (const Field& field : access.values) {
      if (field.time || table.keys.contains(field.name)) continue;
      lock.owner += field.value.bytes;
    }
  } else {
    lock.kind = Kind::renew;
  }
  for (std::string& name : row_names(table.keys, access, event)) {
    lock.lock = std::move(name);
    event.locks.push_back(lock);
  }
}

}  // namespace lockstep::events
