#include "harness/directed/data_comparison.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "core/cut.hpp"
#include "core/secret_fields.hpp"
#include "core/sorting.hpp"

namespace lockstep::directed {
namespace {

constexpr std::size_t most_shown_items = 3;
constexpr std::size_t most_shown_fields = 4;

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

/// The items with this sign.
std::string items_text(const ItemCounts& items, int sign) {
  std::vector<std::string> texts;
  for (const auto& [fields, count] : items) {
    if (count * sign <= 0) continue;
    std::vector<std::string> parts;
    for (const auto& field : fields) {
      if (!shows_difference(field, items)) continue;
      const auto& [name, value] = field;
      const bool is_secret = value != "null" && is_secret_field(name, value);
      parts.push_back(name + " = " +
                      (is_secret ? "(hidden)" : cut(without_secret_literals(value), 40)));
    }
    if (parts.size() > most_shown_fields) {
      // Of a long response, the status says the most.
      sort_stably_by(parts, [](const std::string& part) { return !part.starts_with("status = "); });
      parts.resize(most_shown_fields);
      parts.emplace_back("...");
    }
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

}  // namespace

Scenario with_other_timing(const Scenario& scenario) {
  Order order = order_in(scenario);
  order.gap += 1100ms;  // Many timestamps have whole seconds.
  Scenario other = with_order(scenario, order);
  ++other.seed;
  return other;
}

bool DataComparison::ignores(const std::string& name) const {
  return ignored_.contains(name) || std::ranges::any_of(accepted_, [&](const std::string& pattern) {
           return name == pattern || name.starts_with(pattern + ".") ||
                  ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
         });
}

void DataComparison::ignore_differences(const Data& one, const Data& other, bool with_counts) {
  std::map<std::string, std::int64_t> items;
  std::map<std::tuple<std::string, std::string, std::string>, std::int64_t> values;
  std::set<std::string> objects[2];
  for (const auto& [data, sign] : {std::pair(&one, 1), std::pair(&other, -1)}) {
    for (const DataItem& item : *data) {
      objects[sign > 0 ? 0 : 1].insert(item.object);
      items[item.object] += sign * item.count;
      for (const auto& [name, value] : item.fields)
        values[{item.object, name, value}] += sign * item.count;
    }
  }
  for (const auto& [place, count] : values) {
    const auto& [object, field, value] = place;
    const bool is_same_size =
        items[object] == 0 && objects[0].contains(object) && objects[1].contains(object);
    if (count != 0 && (is_same_size || with_counts))
      ignored_.insert(items[object] == 0 ? fmt::format("{}.{}", object, field) : object);
  }
}

/// The rows of the initial state that both runs have replaced cancel out.
std::map<std::string, ItemCounts> DataComparison::surplus_of(const Data& actual,
                                                             const Data& expected) const {
  std::map<std::string, ItemCounts> objects;
  for (const auto& [data, sign] : {std::pair(&expected, -1), std::pair(&actual, 1)}) {
    for (DataItem item : *data) {
      const auto key = item.fields.find("key");
      if (ignores(item.object) ||
          (key != item.fields.end() && item.object.find('?') != std::string::npos &&
           ignores(key->second)))
        continue;
      std::erase_if(item.fields,
                    [&](const auto& field) { return ignores(item.object + "." + field.first); });
      objects[item.object][item.fields] += sign * item.count;
    }
  }
  for (ItemCounts& items : std::views::values(objects))
    std::erase_if(items, [](const auto& item) { return item.second == 0; });
  return objects;
}

bool DataComparison::is_between(const std::vector<Data>& others, const Data& actual) const {
  std::map<std::string, ItemCounts> votes;
  for (const Data& other : others) {
    for (const auto& [object, items] : surplus_of(actual, other)) {
      for (const auto& [fields, count] : items) {
        votes[object][fields] += count > 0 ? 1 : -1;
        if (std::abs(votes[object][fields]) == std::ssize(others)) return false;
      }
    }
  }
  return true;
}

bool DataComparison::has_stored_changes(const Data& data) const {
  return std::ranges::any_of(surplus_of(data, {}), [](const auto& one) {
    return one.first != responses_object && one.second.size() > one.second.count({});
  });
}

std::vector<DataDifference> DataComparison::differences(const Data& expected,
                                                        const Data& actual) const {
  std::vector<DataDifference> found;
  for (const auto& [object, items] : surplus_of(actual, expected)) {
    if (!items.empty()) found.push_back({object, items_text(items, -1), items_text(items, 1)});
  }
  sort_stably_by(found, [](const DataDifference& one) { return one.object == responses_object; });
  return found;
}

}  // namespace lockstep::directed
