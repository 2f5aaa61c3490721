#include "harness/directed/data_comparison.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "core/cut.hpp"
#include "core/sorting.hpp"
#include "formats/protocols/secret_fields.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t most_shown_items = 3;
constexpr std::size_t most_shown_fields = 4;

using Fields = std::map<std::string, std::string>;
using ItemCounts = std::map<Fields, std::int64_t>;

/// Leaves out what says nothing about the difference: a field in which both runs agree, unless it
/// identifies the row, and a null that no other item has a value for.
bool shows_difference(const std::pair<const std::string, std::string>& field,
                      const ItemCounts& items) {
  const auto agrees = [&](const auto& item) { return std::ranges::count(item.first, field) > 0; };
  if (!std::ranges::all_of(items, agrees)) return true;
  const auto is_surplus = [](const auto& item) { return item.second > 0; };
  const bool is_changed =
      std::ranges::any_of(items, is_surplus) && !std::ranges::all_of(items, is_surplus);
  return is_changed ? field.first == "id" || field.first == "key" : field.second != "null";
}

/// If the runs have the same items apart from some values, the fields with those values.
std::vector<std::string> changed_fields(const ItemCounts& items) {
  std::map<std::string, std::map<std::string, std::int64_t>> surplus;  // by field and value
  std::map<std::vector<std::string>, std::int64_t> forms;              // the names of an item
  for (const auto& [fields, count] : items) {
    const auto names = std::views::keys(fields);
    forms[{names.begin(), names.end()}] += count;
    for (const auto& [name, value] : fields) surplus[name][value] += count;
  }
  const auto is_uneven = [](const auto& one) { return one.second != 0; };
  std::vector<std::string> changed;
  if (std::ranges::any_of(forms, is_uneven)) return changed;
  for (const auto& [name, values] : surplus) {
    if (changed.size() < most_shown_fields && std::ranges::any_of(values, is_uneven))
      changed.push_back(name);
  }
  return changed;
}

std::vector<std::string> names_of_difference(const std::string& object,
                                             const std::vector<std::string>& changed) {
  // A key's plain value stands for the key, and an entry of [accept] is split at its spaces.
  const auto needs_object = [](const std::string& field) {
    return field == "value" || field == key_field || field.find(' ') != std::string::npos;
  };
  if (changed.empty() || std::ranges::any_of(changed, needs_object)) return {object};
  std::vector<std::string> names;
  for (const std::string& field : changed) names.push_back(fmt::format("{}.{}", object, field));
  return names;
}

/// The items with this sign. It never leaves out one of the `changed` fields.
std::string items_text(const ItemCounts& items, int sign, const std::vector<std::string>& changed) {
  std::vector<std::string> texts;
  for (const auto& [fields, count] : items) {
    if (count * sign <= 0) continue;
    std::vector<std::string> parts;
    bool is_cut = false;
    std::size_t room = most_shown_fields - changed.size();
    for (const auto& field : fields) {
      const auto& [name, value] = field;
      const bool is_changed = std::ranges::count(changed, name) > 0;
      if (!is_changed && !shows_difference(field, items)) continue;
      const bool is_needed = is_changed || name == "status";
      is_cut |= !is_needed && room == 0;
      if (!is_needed && room == 0) continue;
      if (!is_changed && room > 0) --room;
      const bool is_secret = value != "null" && is_secret_field(name, value);
      parts.push_back(name + " = " +
                      (is_secret ? "(hidden)" : cut(without_secret_literals(value), 40)));
    }
    // The line may be cut, and the status says the most about a response.
    sort_stably_by(parts, [](const std::string& part) { return !part.starts_with("status = "); });
    if (is_cut) parts.emplace_back("...");
    if (parts.empty())
      parts.emplace_back(fields.empty() ? "a row whose values are not compared" : "no values");
    texts.push_back(fmt::format("{}({})",
                                count * sign > 1 ? fmt::format("{} times ", count * sign) : "",
                                fmt::join(parts, ", ")));
  }
  return fmt::format("{}{}", fmt::join(texts | std::views::take(most_shown_items), ", "),
                     texts.size() > most_shown_items
                         ? fmt::format(" and {} more", texts.size() - most_shown_items)
                         : "");
}

bool is_past_time(const std::string& value, const std::optional<RunPeriod>& period) {
  const std::optional<TimeInText> time = time_at(value, 0);
  return value.starts_with(current_time) || (time && (!period || time->value <= period->to));
}

/// Whether `added` is `removed` with the current time in place of some past ones.
bool is_only_touched(const DataItem& removed, const DataItem& added,
                     const std::optional<RunPeriod>& period) {
  const auto is_alike = [&](const auto& before, const auto& after) {
    return before.first == after.first &&
           (before.second == after.second ||
            (is_past_time(before.second, period) && after.second.starts_with(current_time)));
  };
  return removed.object == added.object &&
         std::ranges::equal(removed.fields, added.fields, is_alike);
}

/// Whether such an update happens would depend on the resolution of its time.
void drop_touches(Data& changes, const std::optional<RunPeriod>& period) {
  std::map<std::string, std::vector<DataItem*>> removals;
  for (DataItem& item : changes) {
    if (item.count < 0) removals[item.object].push_back(&item);
  }
  const auto has_time = [](const auto& field) { return field.second.starts_with(current_time); };
  for (DataItem& added : changes) {
    if (added.count <= 0 || std::ranges::none_of(added.fields, has_time)) continue;
    std::vector<DataItem*>& candidates = removals[added.object];
    const auto removed = std::ranges::find_if(
        candidates, [&](const DataItem* one) { return is_only_touched(*one, added, period); });
    if (removed == candidates.end()) continue;
    (*removed)->count = added.count = 0;
    candidates.erase(removed);
  }
  std::erase_if(changes, [](const DataItem& item) { return item.count == 0; });
}

}  // namespace

bool DataFilter::accepts(const std::string& name) const {
  return std::ranges::any_of(accepted_, [&](const std::string& pattern) {
    return name == pattern || name.starts_with(pattern + ".") ||
           ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
  });
}

Data DataFilter::changes_in(const Data& data, const std::optional<RunPeriod>& period) const {
  std::map<std::pair<std::string, Fields>, std::size_t> positions;
  Data sums;
  for (DataItem item : data) {
    if (ignores(item.object) || (item.is_of_key && ignores(item.fields[key_field]))) continue;
    std::erase_if(item.fields,
                  [&](const auto& field) { return ignores(item.object + "." + field.first); });
    const auto [known, is_new] = positions.try_emplace({item.object, item.fields}, sums.size());
    if (!is_new) sums[known->second].count += item.count;
    if (is_new) sums.push_back(std::move(item));
  }
  Data changes;
  for (DataItem& item : sums) {
    const std::int64_t count = std::exchange(item.count, item.count < 0 ? -1 : 1);
    changes.insert(changes.end(), static_cast<std::size_t>(std::abs(count)), item);
  }
  drop_touches(changes, period);
  return changes;
}

/// The items of the earlier state that both runs have replaced cancel out.
std::vector<DataDifference> differences_between(const Data& expected, const Data& actual) {
  std::map<std::string, ItemCounts> surplus;
  for (const auto& [data, sign] : {std::pair(&expected, -1), std::pair(&actual, 1)}) {
    for (DataItem item : *data) {
      const auto key = item.fields.find(key_field);
      if (item.is_of_key && key != item.fields.end() && key->second == item.object)
        item.fields.erase(key);
      surplus[item.object][item.fields] += sign * item.count;
    }
  }
  std::vector<DataDifference> found;
  for (auto& [object, items] : surplus) {
    std::erase_if(items, [](const auto& item) { return item.second == 0; });
    if (items.empty()) continue;
    const std::vector<std::string> changed = changed_fields(items);
    found.push_back({object, items_text(items, -1, changed), items_text(items, 1, changed),
                     names_of_difference(object, changed)});
  }
  sort_stably_by(found, [](const DataDifference& one) { return one.object == responses_object; });
  return found;
}

}  // namespace lockstep::directed
