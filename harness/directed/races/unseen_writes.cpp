#include "harness/directed/races/unseen_writes.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <ranges>
#include <vector>

#include "checker/work/footprint.hpp"
#include "core/lower_case.hpp"
#include "core/point.hpp"
#include "core/without_ids.hpp"
#include "harness/directed/data_comparison.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {
namespace {

struct SeenAccess {
  const Event* event = nullptr;
  const DataAccess* access = nullptr;
};

/// What the programs did to one table or key during the compared units.
struct ObjectTraffic {
  std::optional<SeenAccess> first_read{};  // before any write
  std::vector<SeenAccess> writes{};        // that took effect
  bool has_hidden_writes = false;          // which may have taken back the others
};

std::optional<double> number_in(const std::string& text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number)
                                                                  : std::nullopt;
}

/// Whether the last write stores another value than the first read has returned. A database may
/// print the same value in another form, so only numbers count there.
bool replaces_read_value(const SeenAccess& read, const SeenAccess& write) {
  const EventResult& result = read.event->result;
  if (result.rows.size() != 1 || write.access->kind != DataAccess::Kind::overwrite) return false;
  const std::vector<Datum>& row = result.rows.front();
  const std::vector<Field>& values = write.access->values;
  if (read.event->protocol == Protocol::redis) {
    return read.event->name == "GET" && write.event->name == "SET" && write.access->ttl == 0s &&
           !values.empty() && !row.empty() && row[0].bytes != values[0].value.bytes;
  }
  const auto is_same = [](const Field& one, const Field& other) {
    return one.name == other.name && one.value.bytes == other.value.bytes;
  };
  if (read.event->accesses.size() > 1 || read.access->where.empty() ||
      !std::ranges::equal(read.access->where, write.access->where, is_same))
    return false;
  return std::ranges::any_of(values, [&](const Field& field) {
    const auto column = static_cast<std::size_t>(std::ranges::find(result.columns, field.name) -
                                                 result.columns.begin());
    const std::optional<double> before =
        column < row.size() ? number_in(row[column].bytes) : std::nullopt;
    const std::optional<double> after = number_in(field.value.bytes);
    return before && after && std::abs(*before - *after) >= 1;  // The column may round.
  });
}

/// Writes of several kinds may cancel each other, and a key with a TTL may be gone again.
bool shows_change(const ObjectTraffic& traffic) {
  const auto are_all = [&](const auto& test) {
    return std::ranges::all_of(
        traffic.writes, [&](const SeenAccess& one) { return test(*one.event, *one.access); });
  };
  const auto adds = [](const Event& event, const DataAccess& access) {
    return (access.kind == DataAccess::Kind::create && access.ttl == 0s) || event.name == "INCR";
  };
  const auto deletes_rows = [](const Event& event, const DataAccess& access) {
    return access.kind == DataAccess::Kind::remove && event.name == "DELETE";
  };
  if (traffic.writes.empty() || traffic.has_hidden_writes) return false;
  if (are_all(adds) || are_all(deletes_rows)) return true;
  const SeenAccess& last = traffic.writes.back();
  if (traffic.writes.size() == 1 && last.event->name == "UPDATE" &&
      last.event->result.changed_rows.value_or(0) > 0)
    return true;
  return traffic.first_read && replaces_read_value(*traffic.first_read, last);
}

/// A routine, a trigger or a cascade may change any table, and a new table may be a temporary one.
bool writes_unnamed_objects(const Event& event, const SqlSchema& schema) {
  const auto has_side_effect = [&](const DataAccess& access) {
    const std::string table = in_lower_case(access.object);
    return access.writes() &&
           (table.empty() || schema.tables_with_triggers.contains(table) ||
            (access.kind == DataAccess::Kind::remove && schema.children.contains(table)));
  };
  return !event.is_understood || !event.is_observed || event.name.starts_with("CREATE") ||
         (is_sql(event.protocol) && calls_routine(event, schema)) ||
         std::ranges::any_of(event.accesses, has_side_effect);
}

/// A store that is not read has a gap of its own.
bool is_for_compared_store(const Event& event, const EventLog& log) {
  if (!event.connection || (!is_sql(event.protocol) && event.protocol != Protocol::redis))
    return false;
  const std::string service = group_of_node(log.connections[*event.connection].store);
  const auto known = log.units->is_read.find(service);
  return log.is_from_application(event) && known != log.units->is_read.end() && known->second &&
         !log.units->unwatched.contains(service + "/" + event.database);
}

std::map<std::string, ObjectTraffic> traffic_of(const Outcome& serial) {
  const EventLog& log = *serial.record.events;
  const UnitLog& units = *log.units;
  const WorldTime from = units.units.at(order_in(serial.scenario).compared_from).from;
  std::map<std::string, ObjectTraffic> all;
  std::vector<const Event*> with_unnamed_writes;
  for (const Event& event : log.events) {
    if (event.sent < from || event.sent > units.read_at || !is_for_compared_store(event, log))
      continue;
    if (writes_unnamed_objects(event, *units.schema)) with_unnamed_writes.push_back(&event);
    for (const DataAccess& access : event.accesses) {
      ObjectTraffic& traffic = all[access.object];
      // The commands of a script are known only from a copy of the data.
      traffic.has_hidden_writes |= !event.script.empty();
      if (!access.writes() && !traffic.first_read && traffic.writes.empty())
        traffic.first_read = {&event, &access};
      if (access.writes() && access.has_effect && event.committed_by &&
          log.events[*event.committed_by].replied <= units.read_at)
        traffic.writes.push_back({&event, &access});
    }
  }
  for (ObjectTraffic& traffic : std::views::values(all)) {
    traffic.has_hidden_writes |= std::ranges::any_of(with_unnamed_writes, [&](const Event* event) {
      return !traffic.writes.empty() && traffic.writes[0].event->server == event->server &&
             std::ranges::count(traffic.writes, event, &SeenAccess::event) == 0;
    });
  }
  return all;
}

/// Two values that are both marked as the current time look the same, although they are not.
std::set<std::string> objects_with_changes(const Data& data) {
  std::map<std::pair<std::string, std::map<std::string, std::string>>, std::int64_t> sums;
  for (const DataItem& item : data) sums[{item.object, item.fields}] += item.count;
  const auto has_mark = [](const auto& field) {
    return field.second.find(current_time) != std::string::npos;
  };
  std::set<std::string> objects;
  for (const auto& [item, count] : sums) {
    if (count != 0 || std::ranges::any_of(item.second, has_mark))
      objects.insert(in_lower_case(without_ids(item.first)));
  }
  objects.erase(std::string(responses_object));
  return objects;
}

}  // namespace

std::set<std::string> unseen_writes_of(const Outcome& serial) {
  const UnitLog& log = unit_log_of(serial);
  const SqlSchema& schema = *log.schema;
  const std::set<std::string> seen = objects_with_changes(log.data);
  std::set<std::string> unseen;
  for (const auto& [object, traffic] : traffic_of(serial)) {
    const std::string name = in_lower_case(object);
    // The rows of a view or a partitioned table are stored under other names.
    const bool is_indirect =
        schema.views.contains(name) || schema.tables_with_triggers.contains(name);
    if (!log.unwatched.contains(object) && shows_change(traffic) &&
        (is_indirect ? seen.empty() : !seen.contains(without_ids(name))))
      unseen.insert(without_ids(object));
  }
  return unseen;
}

}  // namespace lockstep::directed
