#include "harness/directed/expected_data.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>
#include <tuple>

#include "core/sorting.hpp"
#include "harness/directed/renaming.hpp"

namespace lockstep::directed {
namespace {

/// The name of a key may be random, so all keys are one group.
auto group_of(const DataItem& item) {
  return std::pair(item.count, item.is_of_key ? std::string_view() : std::string_view(item.object));
}

/// Removes the items that both have, and returns them.
Data take_common_items(Data& one, Data& other) {
  const auto key_of = [](const DataItem& item) {
    return std::tuple(item.count, item.object, item.fields);
  };
  std::map<decltype(key_of(DataItem())), std::int64_t> available;
  for (const DataItem& item : other) ++available[key_of(item)];
  Data common;
  std::erase_if(one, [&](const DataItem& item) {
    std::int64_t& count = available[key_of(item)];
    if (count > 0) common.push_back(item);
    return count > 0 && count-- > 0;
  });
  std::erase_if(other, [&](const DataItem& item) { return available[key_of(item)]-- <= 0; });
  return common;
}

/// Equal fields count most, and then equal beginnings, such as the prefix of a key.
std::size_t similarity_of(const DataItem& one, const DataItem& other) {
  constexpr std::size_t weight_of_equal_field = 100;
  std::size_t score = 1;
  for (const auto& [name, value] : one.fields) {
    const auto field = other.fields.find(name);
    if (field == other.fields.end()) continue;
    score += value == field->second ? weight_of_equal_field : 1;
    if (!one.is_of_key || name != key_field) continue;
    const auto end = std::ranges::mismatch(value, field->second).in1;
    score += 2 * static_cast<std::size_t>(std::count_if(value.begin(), end, ::ispunct));
  }
  return score;
}

/// Both runs have made their changes in the same order, so only the next few items are candidates.
Data::iterator partner_of(const DataItem& item, Data& others) {
  constexpr std::size_t most_candidates = 32;
  auto best = others.end();
  std::size_t best_score = 0;
  std::size_t candidates = 0;
  for (auto other = others.begin(); other != others.end() && candidates < most_candidates;
       ++other) {
    if (group_of(*other) != group_of(item)) continue;
    ++candidates;
    const std::size_t score = similarity_of(item, *other);
    if (score <= best_score) continue;
    best = other;
    best_score = score;
  }
  return best;
}

/// How often each value occurs in a field of the added items.
std::map<std::string, std::size_t> value_counts(const Data& data, const std::string& object,
                                                const std::string& name) {
  std::map<std::string, std::size_t> counts;
  for (const DataItem& item : data) {
    const auto field = item.fields.find(name);
    if (item.count > 0 && item.object == object && field != item.fields.end() &&
        field->second != "null")
      ++counts[field->second];
  }
  return counts;
}

std::size_t duplicates_among(const std::map<std::string, std::size_t>& counts) {
  std::size_t duplicates = 0;
  for (const std::size_t count : std::views::values(counts)) duplicates += count - 1;
  return duplicates;
}

/// It may be a sum of random amounts, or a counter in memory.
bool may_be_computed(const VaryingWord& word) {
  return word.kind == VaryingWord::Kind::unexplained ||
         (word.kind == VaryingWord::Kind::token &&
          word.seen.first.find_first_not_of("0123456789") == std::string::npos);
}

}  // namespace

ExpectedData::ExpectedData(const Data& result, const Data& repeat, const Repetition& repetition)
    : period_(repetition.first) {
  Data own = result;
  Data others = repeat;
  fixed_ = take_common_items(own, others);
  for (const DataItem& item : own) {
    const auto partner = partner_of(item, others);
    if (partner == others.end()) {
      varying_objects_.insert(item.object);
      continue;
    }
    // A removed item has the times of the earlier state, which the units have not written.
    add_pattern(item, *partner, item.count > 0 ? repetition : Repetition{repetition.skip});
    others.erase(partner);
  }
  for (const DataItem& item : others) varying_objects_.insert(item.object);
  std::erase_if(fixed_,
                [this](const DataItem& one) { return varying_objects_.contains(one.object); });
  std::erase_if(patterns_,
                [this](const Pattern& one) { return varying_objects_.contains(one.item.object); });
  for (std::set<std::string>* names : {&varying_, &not_compared_, &unexplained_, &blind_})
    names->insert(varying_objects_.begin(), varying_objects_.end());
  // An item that fits a strict pattern must not be taken by a loose one.
  sort_stably_by(patterns_, [](const Pattern& one) { return one.cells.size(); });
  find_blind_values();
  for (auto& [column, count] : duplicates_)
    count = duplicates_among(value_counts(result, column.first, column.second));
}

void ExpectedData::add_pattern(const DataItem& item, const DataItem& repeated,
                               const Repetition& repetition) {
  Pattern& pattern = patterns_.emplace_back(Pattern{item});
  std::erase_if(pattern.item.fields,
                [&](const auto& one) { return !repeated.fields.contains(one.first); });
  pattern.has_varying_names =
      pattern.item.fields.size() != std::max(item.fields.size(), repeated.fields.size());
  for (const auto& [name, value] : pattern.item.fields) {
    if (value != repeated.fields.at(name))
      pattern.cells.try_emplace(name, value, repeated.fields.at(name), repetition);
  }
  if (item.object != repeated.object && pattern.cells.contains(key_field)) {
    const ValuePattern& key = pattern.cells.at(key_field);
    pattern.item.object = key.with(std::vector<std::string>(key.words().size(), "*"));
  }
  if (pattern.has_varying_names) not_compared_.insert(pattern.item.object + ".*");
  for (const auto& [field, cell] : pattern.cells) {
    const std::string name = pattern.item.object + "." + field;
    varying_.insert(name);
    for (const VaryingWord& word : cell.words()) {
      if (word.kind == VaryingWord::Kind::unexplained) not_compared_.insert(name);
      if (may_be_computed(word)) unexplained_.insert(name);
      if (word.is_generated()) duplicates_[{item.object, field}];
    }
  }
}

/// A token that only one field has may as well be encrypted data. A value that a removed item has
/// too was only carried over.
void ExpectedData::find_blind_values() {
  std::map<std::pair<std::string, std::string>, std::size_t> uses;
  std::set<std::pair<std::string, std::string>> carried_over;
  for (const Pattern& pattern : patterns_) {
    for (const ValuePattern& cell : std::views::values(pattern.cells)) {
      for (const VaryingWord& word : cell.words()) {
        ++uses[word.seen];
        if (pattern.item.count < 0) carried_over.insert(word.seen);
      }
    }
  }
  const auto is_blind = [&](const VaryingWord& word) {
    return !carried_over.contains(word.seen) &&
           (may_be_computed(word) ||
            (word.kind == VaryingWord::Kind::token && uses.at(word.seen) == 1));
  };
  for (const Pattern& pattern : patterns_) {
    if (pattern.has_varying_names) blind_.insert(pattern.item.object);
    for (const auto& [field, cell] : pattern.cells) {
      if ((!pattern.item.is_of_key || field != key_field) &&
          std::ranges::any_of(cell.words(), is_blind))
        blind_.insert(pattern.item.object + "." + field);
    }
  }
}

std::optional<ExpectedData::Words> ExpectedData::match(const Pattern& pattern,
                                                       const DataItem& actual,
                                                       const Period& period) {
  if (group_of(pattern.item) != group_of(actual) ||
      (!pattern.has_varying_names && pattern.item.fields.size() != actual.fields.size()))
    return std::nullopt;
  for (const auto& [name, value] : pattern.item.fields) {
    const auto field = actual.fields.find(name);
    if (field == actual.fields.end() || (field->second != value && !pattern.cells.contains(name)))
      return std::nullopt;
  }
  Words words;
  for (const auto& [name, cell] : pattern.cells) {
    std::optional<std::vector<std::string>> texts = cell.match(actual.fields.at(name), period);
    if (!texts) return std::nullopt;
    words[name] = std::move(*texts);
  }
  return words;
}

bool ExpectedData::has_item_like(const DataItem& actual, const Period& period) const {
  return varying_objects_.contains(actual.object) ||
         std::ranges::count(fixed_, actual.fields, &DataItem::fields) > 0 ||
         std::ranges::any_of(
             patterns_, [&](const Pattern& one) { return match(one, actual, period).has_value(); });
}

std::string ExpectedData::object_of(const DataItem& actual) const {
  const auto pattern = std::ranges::find_if(patterns_, [&](const Pattern& one) {
    const auto key = one.cells.find(key_field);
    return actual.is_of_key && one.item.is_of_key && key != one.cells.end() &&
           key->second.match(actual.fields.at(key_field), std::nullopt);
  });
  return pattern == patterns_.end() ? actual.object : pattern->item.object;
}

/// It leaves out the values that vary in the most similar pattern, which would hide the difference.
DataItem ExpectedData::without_varying_values(DataItem item, const Period& period) const {
  item.object = object_of(item);
  const Pattern* nearest = nullptr;
  for (const Pattern& one : patterns_) {
    if (one.item.object == item.object && one.item.count == item.count &&
        (nearest == nullptr || similarity_of(one.item, item) > similarity_of(nearest->item, item)))
      nearest = &one;
  }
  const auto is_nearer = [&](const DataItem& one) {
    return one.object == item.object && one.count == item.count &&
           similarity_of(one, item) > similarity_of(nearest->item, item);
  };
  if (nearest == nullptr || std::ranges::any_of(fixed_, is_nearer)) return item;
  for (const auto& [name, cell] : nearest->cells) {
    if (item.fields.contains(name) && cell.match(item.fields[name], period))
      item.fields.erase(name);
  }
  return item;
}

/// If there is no renaming, it numbers each side's generated values in the order of their use.
std::optional<std::vector<DataDifference>> ExpectedData::misnamed(const Data& matched,
                                                                  const Period& period) const {
  const auto values_of = [&](std::size_t expected, std::size_t actual) {
    const Pattern& pattern = patterns_[expected];
    const std::optional<Words> words = match(pattern, matched[actual], period);
    std::optional<std::vector<RenamedValue>> values;
    if (!words) return values;
    values.emplace();
    for (const auto& [field, cell] : pattern.cells) {
      for (std::size_t i = 0; i < cell.words().size(); ++i) {
        if (cell.words()[i].is_generated())
          values->push_back(
              {cell.words()[i].seen, pattern.item.object + "." + field, words->at(field)[i]});
      }
    }
    return values;
  };
  const Renaming renaming = find_renaming(patterns_.size(), values_of);
  if (renaming == Renaming::exists) return std::vector<DataDifference>();
  if (renaming == Renaming::undecided) return std::nullopt;
  Data sides[2];
  std::map<std::string, std::size_t> numbers[2];
  for (std::size_t i = 0; i < patterns_.size(); ++i) {
    const Pattern& pattern = patterns_[i];
    const Words words = match(pattern, matched[i], period).value_or(Words());
    for (const std::size_t side : {0U, 1U}) {
      DataItem& item = sides[side].emplace_back(pattern.item);
      for (const auto& [name, cell] : pattern.cells) {
        std::vector<std::string> texts;
        for (const VaryingWord& word : cell.words()) {
          const std::string value = side == 0 ? word.seen.first : words.at(name).at(texts.size());
          const auto number = [&] {
            return numbers[side].try_emplace(value, numbers[side].size() + 1).first->second;
          };
          texts.push_back(word.is_generated() ? fmt::format("<generated value {}>", number())
                                              : "*");
        }
        item.fields[name] = cell.with(texts);
      }
    }
  }
  return differences_between(sides[0], sides[1]);
}

/// A number that follows a sequence in one row may be a constant in another, as the first invoice's
/// number is. The renaming does not compare those two.
std::vector<DataDifference> ExpectedData::new_duplicates(const Data& actual) const {
  std::vector<DataDifference> found;
  for (const auto& [column, expected] : duplicates_) {
    const auto& [object, field] = column;
    const std::map<std::string, std::size_t> counts = value_counts(actual, object, field);
    if (duplicates_among(counts) <= expected) continue;
    const auto& [value, count] =
        *std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
    const Data repeated(count, DataItem{object, {{field, value}}});
    found.push_back({object,
                     "distinct values",
                     differences_between({}, repeated).front().actual,
                     {fmt::format("{}.{}", object, field)}});
  }
  sort_stably_by(found, [](const DataDifference& one) { return one.object == responses_object; });
  return found;
}

std::optional<std::vector<DataDifference>> ExpectedData::differences(const Data& actual,
                                                                     const Period& period) const {
  Data missing = fixed_;
  Data extra = actual;
  std::erase_if(extra,
                [this](const DataItem& one) { return varying_objects_.contains(object_of(one)); });
  take_common_items(missing, extra);
  Data matched;
  std::vector<const Pattern*> unmatched;
  for (const Pattern& pattern : patterns_) {
    const auto item = std::ranges::find_if(
        extra, [&](const DataItem& one) { return match(pattern, one, period).has_value(); });
    if (item == extra.end()) {
      unmatched.push_back(&pattern);
      continue;
    }
    matched.push_back(std::move(*item));
    extra.erase(item);
  }
  if (period_ && period) {
    // A time just after the end of the actual run may lie within the expected one.
    for (DataItem& item : extra) {
      for (std::string& value : std::views::values(item.fields))
        value = with_current_times(value, *period, *period_);
    }
    take_common_items(missing, extra);
  }
  if (missing.empty() && unmatched.empty() && extra.empty()) {
    std::optional<std::vector<DataDifference>> found = misnamed(matched, period);
    if (found && found->empty()) found = new_duplicates(actual);
    return found;
  }
  Data shown = extra;
  for (DataItem& item : shown) item = without_varying_values(item, period);
  Data expected = missing;
  for (const Pattern* pattern : unmatched) {
    missing.push_back(pattern->item);
    DataItem& item = expected.emplace_back(pattern->item);
    for (const std::string& name : std::views::keys(pattern->cells)) {
      // A time that no actual item fits is the difference.
      const auto keeps_time = [&](const DataItem& one) {
        return group_of(one) == group_of(item) && one.fields.contains(name);
      };
      if (!is_time(item.fields.at(name)) || std::ranges::none_of(shown, keeps_time))
        item.fields.erase(name);
    }
  }
  std::vector<DataDifference> found = differences_between(expected, shown);
  // The difference may lie in just such a value, as when it is null.
  if (found.empty()) found = differences_between(missing, extra);
  return found;
}

}  // namespace lockstep::directed
