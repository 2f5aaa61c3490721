#include "core/sorting.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>

namespace lockstep {
namespace {

TEST(Sorting, MatchesStdStableSortOnEveryShortList) {
  using Item = std::pair<int, std::string>;  // a key, and a text that an extra move would empty
  for (int length = 0; length <= 6; ++length) {
    for (int keys = 0; keys < 1 << (2 * length); ++keys) {
      std::vector<Item> ours;
      ours.reserve(static_cast<std::size_t>(length));
      for (int i = 0; i < length; ++i) ours.emplace_back(keys >> (2 * i) & 3, std::to_string(i));
      std::vector<Item> theirs = ours;
      sort_stably_by(ours, &Item::first);
      std::ranges::stable_sort(theirs, {}, &Item::first);
      ASSERT_EQ(ours, theirs);
    }
  }
}

TEST(Sorting, KeepsEqualItemsInTheirOrderAndCopiesNone) {
  std::vector<std::unique_ptr<int>> items;
  items.reserve(1000);
  for (int i = 0; i < 1000; ++i) items.push_back(std::make_unique<int>(i));
  sort_stably(items, [](const auto& one, const auto& other) { return *one % 10 > *other % 10; });
  for (std::size_t i = 0; i < items.size(); ++i) {
    ASSERT_EQ(*items[i], static_cast<int>(i % 100 * 10 + 9 - i / 100));
  }
}

}  // namespace
}  // namespace lockstep
