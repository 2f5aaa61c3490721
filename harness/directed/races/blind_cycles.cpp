#include "harness/directed/races/blind_cycles.hpp"

#include <fmt/core.h>
#include <fnmatch.h>

#include <algorithm>
#include <cctype>
#include <optional>

#include "checker/work/footprint.hpp"
#include "checker/work/rows.hpp"
#include "core/lower_case.hpp"
#include "core/without_ids.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {
namespace {

using AccessKind = DataAccess::Kind;

/// A read or a write of one value by one of the compared units.
struct ValueUse {
  std::size_t unit = 0;
  Touch touch{};
  bool commutes = false;  // with other such writes, as an insert and an increment do

  bool writes() const { return touch.access->writes(); }
};

struct BlindName {
  std::string object{};
  std::string column{};  // empty for the whole object
};

/// A key may contain dots, and so may the path of a field within a JSON value.
std::optional<BlindName> split_for(const std::string& name, const std::string& object) {
  for (std::size_t end = 0; end != std::string::npos;) {
    end = name.find('.', end + 1);
    const std::string prefix = name.substr(0, end);
    if (prefix != without_ids(object) &&
        ::fnmatch(prefix.c_str(), object.c_str(), FNM_CASEFOLD | FNM_NOESCAPE) != 0)
      continue;
    const std::string field = end == std::string::npos ? "" : name.substr(end + 1);
    return BlindName{prefix, field.substr(0, field.find('.'))};
  }
  return std::nullopt;
}

bool mentions(const std::string& text, const std::string& word) {
  const auto same_letter = [](unsigned char a, unsigned char b) {
    return std::tolower(a) == std::tolower(b);
  };
  return !std::ranges::search(text, word, same_letter).empty();
}

bool uses_part_of_key(const Event& event, const DataAccess& access, const std::string& part) {
  const bool is_about_ttl = mentions(event.name, "TTL") || mentions(event.name, "EXPIRE");
  if (part == expiry_field) return is_about_ttl || access.ttl > 0s;
  if (is_about_ttl || (event.name == "EXISTS" && !part.empty())) return false;
  // The compared data has a hash's field under its own name, unless that contains an ID.
  const auto is_it = [&](const Field& field) {
    const bool has_own_name = event.name.starts_with('H') &&
                              without_ids(field.name) == field.name && field.name != key_field;
    return field.name == part || (!has_own_name && (part == "value" || part == "field"));
  };
  return part.empty() || access.where.empty() || std::ranges::any_of(access.where, is_it);
}

bool uses_column(const Event& event, const DataAccess& access, const std::string& column) {
  if (event.protocol == Protocol::redis) return uses_part_of_key(event, access, column);
  if (column.empty() || (!access.writes() && !is_sql(event.protocol))) return true;
  if (!access.writes()) {
    const auto is_it = [&](const std::string& name) { return mentions(name, column); };
    return is_it(event.statement) || std::ranges::any_of(event.result.columns, is_it);
  }
  return access.kind == AccessKind::create || access.kind == AccessKind::remove ||
         access.values.empty() || std::ranges::any_of(access.values, [&](const Field& field) {
           return mentions(field.name, column);
         });
}

bool commutes(const Event& event, const DataAccess& access, const std::string& column) {
  return access.kind == AccessKind::adjust ||
         (access.kind == AccessKind::create && event.protocol != Protocol::redis) ||
         std::ranges::any_of(access.values, [&](const Field& field) {
           return field.name == column && field.is_relative;
         });
}

bool concern_same_value(const ValueUse& one, const ValueUse& other) {
  return may_meet(one.touch, other.touch);
}

/// A unit that reads a value again after a write of its own has failed relies on the later read.
void add_use(const ValueUse& use, std::optional<std::size_t> failed_write,
             std::vector<ValueUse>& uses) {
  const auto latest = std::find_if(uses.rbegin(), uses.rend(), [&](const ValueUse& one) {
    return one.unit == use.unit && concern_same_value(one, use);
  });
  if (!use.writes() && latest != uses.rend() && !latest->writes() &&
      failed_write > latest->touch.event->index) {
    *latest = use;
  } else {
    uses.push_back(use);
  }
}

/// A COMMIT may wake a waiting read before its own reply is sent. A statement that commits by
/// itself may first wait for a lock.
WorldTime commit_time_of(const Event& write, const EventLog& log) {
  const Event& commit = log.events[*write.committed_by];
  return is_sql(write.protocol) && &commit != &write ? std::max(commit.sent, write.replied)
                                                     : commit.replied;
}

/// Sets `found` to the name's object and column, if any statement uses them.
std::vector<ValueUse> uses_of(const std::string& name, const Outcome& outcome, BlindName& found) {
  const EventLog& log = *outcome.record.events;
  const Order order = order_in(outcome.scenario);
  std::vector<ValueUse> uses;
  for (std::size_t unit = order.compared_from; unit < order.units.size(); ++unit) {
    const UnitRun& run = log.units->units[unit];
    std::optional<std::size_t> failed_write;
    for (const std::size_t index : run.events) {
      const Event& event = log.events[index];
      if (is_failed_write(event)) failed_write = index;
      for (const DataAccess& access : event.accesses) {
        const std::optional<BlindName> parts = split_for(name, access.object);
        if (!parts || !event.result.is_ok() || !uses_column(event, access, parts->column) ||
            (access.writes() && (!access.has_effect || !event.committed_by)))
          continue;
        found = *parts;
        const WorldTime at = access.writes() ? commit_time_of(event, log) : event.replied;
        add_use({unit, {&event, &access, "", at}, commutes(event, access, parts->column)},
                failed_write, uses);
      }
    }
    const auto is_own = [&](const ValueUse& one) { return one.unit == unit; };
    const auto is_own_write = [&](const ValueUse& one) { return is_own(one) && one.writes(); };
    if (run.was_refused && std::ranges::none_of(uses, is_own_write)) std::erase_if(uses, is_own);
  }
  return uses;
}

bool has_cycle(const std::vector<ValueUse>& uses) {
  std::set<std::pair<std::size_t, std::size_t>> before;
  for (const ValueUse& one : uses) {
    for (const ValueUse& other : uses) {
      const bool is_conflict =
          (one.writes() || other.writes()) && !(one.commutes && other.commutes);
      if (is_conflict && one.unit != other.unit && one.touch.at < other.touch.at &&
          concern_same_value(one, other))
        before.emplace(one.unit, other.unit);
    }
  }
  // A race has at most three units, so a cycle has two or three edges.
  return std::ranges::any_of(before, [&](const auto& edge) {
    return std::ranges::any_of(before, [&](const auto& next) {
      return next.first == edge.second &&
             (next.second == edge.first || before.contains({next.second, edge.first}));
    });
  });
}

DataDifference cycle_on(const std::string& name, const BlindName& parts) {
  const bool is_whole = parts.column.empty() || name == parts.object + ".value";
  return {parts.object,
          "a serial order",
          fmt::format("a cycle of reads and writes on {} that cannot be compared",
                      is_whole ? "data" : "a value of " + parts.column),
          {is_whole ? parts.object : name}};
}

}  // namespace

std::vector<DataDifference> cycles_on(const std::set<std::string>& blind,
                                      const Outcome& interleaved) {
  std::vector<DataDifference> found;
  std::vector<DataDifference> used_values;
  std::vector<ValueUse> all_uses;
  for (const std::string& name : blind) {
    BlindName parts;
    const std::vector<ValueUse> uses = uses_of(name, interleaved, parts);
    if (has_cycle(uses)) found.push_back(cycle_on(name, parts));
    // The random TTLs of two cache keys need not come from the same request.
    if (uses.empty() ||
        (parts.column == expiry_field && std::ranges::all_of(uses, &ValueUse::writes)))
      continue;
    used_values.push_back(cycle_on(name, parts));
    all_uses.insert(all_uses.end(), uses.begin(), uses.end());
  }
  return found.empty() && has_cycle(all_uses) ? used_values : found;
}

}  // namespace lockstep::directed
