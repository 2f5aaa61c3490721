#include "checker/work/units.hpp"

#include <algorithm>
#include <set>

#include "checker/work/assignment/assignment.hpp"
#include "core/row_stores.hpp"
#include "core/sorting.hpp"
#include "core/sqlite_event.hpp"
#include "core/without_ids.hpp"

namespace lockstep {
namespace {

/// A statement that also writes has read before it waited for its commit.
WorldTime snapshot_of(const Event& read, const Unit& unit) {
  if (!has_rows(read.protocol)) return read.replied;
  if (read.action == Event::Action::write) return read.sent;
  const bool is_mysql = read.protocol == Protocol::mysql;
  if (!reads_first_snapshot(read) || !read.locks.empty()) return read.replied;
  const Event& first = **std::ranges::find_if(unit.events, [&](const Event* one) {
    const bool is_plain_read = one->action == Event::Action::read && one->locks.empty();
    return one == &read || (one->transaction == read.transaction && (!is_mysql || is_plain_read));
  });
  return first.locks.empty() ? first.replied : first.sent;
}

/// A write to SQLite begins with a read of the file, which is atomic with it.
bool begins_sqlite_write(const Event& read, const Unit& unit) {
  const auto next = std::next(std::ranges::find(unit.events, &read));
  return is_sqlite(read) && next != unit.events.end() && is_sqlite(**next) &&
         (*next)->name == "LOCK" && (*next)->sent - read.sent < 10ms;
}

void add_touches(Unit& unit, const Event& event, const EventLog& log,
                 const std::set<std::string>& lock_keys) {
  const std::string store = event.connection
                                ? log.connections[*event.connection].store + "/" + event.database
                                : event.database;
  const bool is_lease_row =
      std::ranges::count(event.locks, LockOperation::Scope::row, &LockOperation::scope) > 0;
  // An HTTP call may have taken effect although its reply was lost, or is a gateway's error.
  const bool was_served = event.read != never && !event.result.code.starts_with('4');
  for (const DataAccess& access : event.accesses) {
    Touch touch{&event, &access, store, time_of(event),
                is_lease_row || (!has_rows(event.protocol) && lock_keys.contains(access.object))};
    const bool is_committed = event.committed_by || event.protocol == Protocol::file;
    const bool has_answer = event.result.is_ok() || event.protocol == Protocol::file;
    if (has_answer && !begins_sqlite_write(event, unit) &&
        (!access.writes() || (access.kind == DataAccess::Kind::take && access.has_effect))) {
      unit.reads.push_back(touch);
      unit.reads.back().at = snapshot_of(event, unit);
    }
    const bool is_expiry = access.kind == DataAccess::Kind::expire;
    if (is_expiry && is_committed && access.has_effect) unit.expiries.push_back(touch);
    if (!access.writes() || is_expiry) continue;
    if (event.committed_by) touch.at = time_of(log.events[*event.committed_by]);
    if (was_served || (is_committed && access.has_effect)) {
      unit.writes.push_back(touch);
    } else if (is_committed) {
      unit.misses.push_back(touch);
    }
  }
}

}  // namespace

std::vector<Unit> units_of(const Record& record) {
  if (!record.events) return {};
  const EventLog& log = *record.events;
  const std::set<std::string> lock_keys = lock_keys_in(log);
  std::vector<Unit> units = group_into_units(record, lock_keys);
  for (Unit& unit : units) {
    unit.from =
        std::min(unit.request != nullptr ? unit.request->sent : never, unit.events.front()->sent);
    for (const Event* event : unit.events) {
      unit.to = std::max(unit.to, time_of(*event));
      add_touches(unit, *event, log, lock_keys);
    }
  }
  sort_stably_by(units, &Unit::from);
  return units;
}

std::set<std::string> lock_keys_in(const EventLog& log) {
  std::set<std::string> keys;
  for (const ObservedGrant& grant : log.grants) {
    if (grant.hold.release) keys.insert(grant.key);
  }
  return keys;
}

std::string data_name_of(const Touch& touch) {
  return without_ids(touch.event->protocol == Protocol::http ? touch.event->server
                                                             : touch.object());
}

const Unit* unit_at(const std::vector<Unit>& units, std::size_t position) {
  const auto found = std::ranges::find(units, std::optional(position), &Unit::position);
  return found == units.end() ? nullptr : &*found;
}

const Unit* unit_with(const std::vector<Unit>& units, const Event& event) {
  const auto found = std::ranges::find_if(
      units, [&](const Unit& unit) { return std::ranges::count(unit.events, &event) > 0; });
  return found == units.end() ? nullptr : &*found;
}

WorldTime death_between(const Record& record, const std::string& node, WorldTime from,
                        WorldTime to) {
  const auto span = std::ranges::find_if(record.nodes, [&](const NodeSpan& one) {
    return one.node == node && one.from >= from && one.from <= to && one.state != "up" &&
           one.state != "paused";
  });
  return span == record.nodes.end() ? never : span->from;
}

}  // namespace lockstep
