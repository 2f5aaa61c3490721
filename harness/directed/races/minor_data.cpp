#include "harness/directed/races/minor_data.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <ranges>

#include "core/without_ids.hpp"
#include "harness/directed/value_pattern.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t shortest_session_id = 16;

template <class Visit>
void for_each_use(const Example& example, const Visit& visit) {
  for (const FootprintStatement& statement : example.summary.footprint.statements) {
    for (const DataUse& use : statement.uses) visit(use);
  }
}

std::string key_of_write(const DataUse& use) {
  return without_ids(use.object) + "\n" + (use.event != nullptr ? use.event->shape : "");
}

bool writes_only_times(const DataUse& use) {
  return use.access != nullptr && std::ranges::all_of(use.access->values, [](const Field& field) {
           return field.time || field.value.is_null();
         });
}

}  // namespace

std::set<std::string> logs_in(const std::vector<Example>& examples, const Flows& flows) {
  std::map<std::string, std::set<std::string>> writers;
  std::set<std::string> used;
  for (const Example& example : examples) {
    for_each_use(example, [&](const DataUse& use) {
      if (use.kind == DataUse::Kind::insert)
        writers[use.object].insert(flows.name_of(example.request));
      if (use.kind != DataUse::Kind::insert) used.insert(use.object);
    });
  }
  std::set<std::string> logs;
  for (const auto& [table, loads] : writers) {
    if (loads.size() > 1 && !used.contains(table)) logs.insert(table);
  }
  return logs;
}

void add_cookies_of(const Outcome& outcome, std::set<std::string>& cookies) {
  if (!outcome.record.events) return;
  for (const Event& event : outcome.record.events->events) {
    for (const Field& header : event.result.headers) {
      const std::string& value = header.value.bytes;
      if (header.name == "set-cookie") cookies.insert(value.substr(0, value.find(';')));
    }
  }
}

std::set<std::string> sessions_in(const std::vector<Example>& examples,
                                  const std::set<std::string>& cookies) {
  const auto is_in_cookie = [&](const std::string& value) {
    return value.size() >= shortest_session_id &&
           std::ranges::any_of(cookies, [&](const std::string& cookie) {
             return cookie.find(value) != std::string::npos;
           });
  };
  std::set<std::string> sessions;
  std::map<std::string, std::set<std::string>> columns;  // of each table, that a cookie selects by
  std::vector<const DataUse*> queries;
  for (const Example& example : examples) {
    for_each_use(example, [&](const DataUse& use) {
      const std::string key = use.object.substr(use.object.find_last_of(":/.") + 1);
      if (use.access == nullptr && is_in_cookie(key)) sessions.insert(without_ids(use.object));
      if (use.access == nullptr || use.access->where.empty()) return;
      if (use.kind == DataUse::Kind::read) queries.push_back(&use);
      for (const Field& field : use.access->where) {
        if (is_in_cookie(field.value.bytes)) columns[use.object].insert(field.name);
      }
    });
  }
  // A table of users may have a token as well, but other queries find its rows in other ways.
  for (const DataUse* query : queries) {
    const auto known = columns.find(query->object);
    const auto is_its_column = [&](const Field& one) { return known->second.contains(one.name); };
    if (known != columns.end() && std::ranges::none_of(query->access->where, is_its_column))
      columns.erase(known);
  }
  for (const auto& [table, names] : columns) sessions.insert(table);
  return sessions;
}

std::set<std::string> mark_bookkeeping(std::vector<Example>& examples, const Flows& flows) {
  std::set<std::string> readers;
  std::map<std::string, std::set<std::string>> writers;
  for (const Example& example : examples) {
    const std::string name = flows.name_of(example.request);
    if (!flows.is_recorded(example.request) || !name.starts_with("GET ")) continue;
    readers.insert(name);
    for_each_use(example, [&](const DataUse& use) {
      if (use.kind != DataUse::Kind::read && !use.object.empty())
        writers[key_of_write(use)].insert(name);
    });
  }
  std::set<std::string> objects;
  const auto is_bookkeeping = [&](const DataUse& use) {
    const std::size_t count =
        use.kind == DataUse::Kind::read ? 0 : writers[key_of_write(use)].size();
    if (count < 3 || 2 * count <= readers.size()) return false;
    if (!writes_only_times(use)) objects.insert(without_ids(use.object));
    return true;
  };
  for (Example& example : examples) {
    if (!flows.is_recorded(example.request)) continue;
    Footprint rest = example.summary.footprint;
    std::size_t removed = 0;
    for (FootprintStatement& statement : rest.statements)
      removed += std::erase_if(statement.uses, is_bookkeeping);
    if (removed > 0) example.without_bookkeeping = std::move(rest);
  }
  return objects;
}

std::optional<std::vector<std::int64_t>> refreshed_times_in(const Outcome& alone) {
  const UnitLog& log = unit_log_of(alone);
  std::set<std::string> overwritten;
  for (const std::size_t index : log.units.at(order_in(alone.scenario).compared_from).events) {
    for (const DataAccess& access : alone.record.events->events[index].accesses) {
      if (!access.writes() || access.kind == DataAccess::Kind::expire) continue;
      if (access.kind != DataAccess::Kind::overwrite || !overwritten.insert(access.object).second)
        return std::nullopt;
    }
  }
  const std::optional<RunPeriod> period = period_of(alone);
  const DataFilter filter({std::string(responses_object)});
  Data data = filter.changes_in(log.data);
  std::vector<std::int64_t> times;
  for (DataItem& item : data) {
    for (const std::string& value : std::views::values(item.fields)) {
      const std::optional<TimeInText> time = is_time(value) ? time_at(value, 0) : std::nullopt;
      if (time && period && item.count > 0 && time->value > period->from)
        times.push_back((time->value - period->from) / 1s);
    }
    std::erase_if(item.fields, [](const auto& field) { return is_time(field.second); });
  }
  return filter.changes_in(data).empty() ? std::optional(times) : std::nullopt;
}

bool only_refresh_alike(const Example& one, const Example& other) {
  const auto are_near = [](std::int64_t a, std::int64_t b) { return std::abs(a - b) <= 1; };
  return one.refreshed_times && other.refreshed_times &&
         std::ranges::equal(*one.refreshed_times, *other.refreshed_times, are_near);
}

}  // namespace lockstep::directed
