#include "formats/logs/event_spool.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "core/random.hpp"

namespace lockstep {
namespace {

TEST(EventSpool, MergesItsBlocksAsAStableSortWould) {
  for (const std::size_t block_size : {7u, 1500u, 100'000u}) {
    Random random(block_size, "times");
    EventSpool spool(block_size);
    std::vector<std::pair<WorldTime, std::uint64_t>> expected;
    for (std::uint64_t i = 0; i < 5000; ++i) {
      const WorldTime time(Duration(random.below(300)));
      spool.add({.time = time, .byte = i});
      expected.emplace_back(time + Duration(1), i);
    }
    std::ranges::sort(expected);
    std::vector<std::pair<WorldTime, std::uint64_t>> merged;
    spool.merge([](const StoredEvent& event) { return event.time + Duration(1); },
                [](const StoredEvent&) { return EventSpool::Tie(); },
                [&](const StoredEvent& event) { merged.emplace_back(event.time, event.byte); });
    EXPECT_EQ(merged, expected) << block_size;
  }
}

}  // namespace
}  // namespace lockstep
