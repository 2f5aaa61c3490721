#include "harness/directed/renaming.hpp"

#include <algorithm>
#include <map>

namespace lockstep::directed {
namespace {

/// The values that have got their names, as a stack.
class NamedValues {
 public:
  std::size_t size() const { return all_.size(); }

  /// Two sequences may give the same ID, so only the values of one column must stay distinct.
  bool add(const RenamedValue& added) {
    std::vector<std::size_t>& same = by_seen_[added.seen];
    std::vector<std::size_t>& namesakes = by_name_[{added.column, added.value}];
    const auto is_other_value = [&](std::size_t one) {
      return all_[one].seen.first != added.seen.first && all_[one].seen.second != added.seen.second;
    };
    if ((!same.empty() && all_[same.front()].value != added.value) ||
        std::ranges::any_of(namesakes, is_other_value))
      return false;
    if (!namesakes.empty() && all_[namesakes.back()].seen == added.seen) return true;
    same.push_back(all_.size());
    namesakes.push_back(all_.size());
    all_.push_back(added);
    return true;
  }

  void keep_first(std::size_t count) {
    for (; all_.size() > count; all_.pop_back()) {
      by_seen_[all_.back().seen].pop_back();
      by_name_[{all_.back().column, all_.back().value}].pop_back();
    }
  }

 private:
  using Index = std::map<std::pair<std::string, std::string>, std::vector<std::size_t>>;

  std::vector<RenamedValue> all_;
  Index by_seen_;
  Index by_name_;  // with its column
};

/// The actual item that an expected one is tried with.
struct RenamingChoice {
  std::size_t offset = 0;        // from the expected item's own number
  std::size_t named_before = 0;  // the size of NamedValues
};

}  // namespace

Renaming find_renaming(std::size_t count, const ItemMatch& match) {
  constexpr std::size_t most_failed_steps = 200'000;
  NamedValues named;
  std::vector<bool> is_used(count);
  std::vector<RenamingChoice> choices(1);
  for (std::size_t failed_steps = 0; choices.size() <= count;) {
    const std::size_t expected = choices.size() - 1;
    if (choices.back().offset == count) {
      choices.pop_back();
      if (choices.empty()) return Renaming::is_impossible;
      is_used[(expected - 1 + choices.back().offset++) % count] = false;
      continue;
    }
    const std::size_t actual = (expected + choices.back().offset) % count;
    named.keep_first(choices.back().named_before);
    const auto values = is_used[actual] ? std::nullopt : match(expected, actual);
    if (values && std::ranges::all_of(*values, [&](const auto& one) { return named.add(one); })) {
      is_used[actual] = true;
      choices.push_back({0, named.size()});
      continue;
    }
    if (++failed_steps > most_failed_steps) return Renaming::undecided;
    ++choices.back().offset;
  }
  return Renaming::exists;
}

}  // namespace lockstep::directed
