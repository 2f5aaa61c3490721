// The search for the earlier requests that a recorded one needs.
#include "harness/directed/races/state_search.hpp"

#include <gmock/gmock.h>

namespace lockstep::directed {
namespace {

/// Each of many tests has nine statements as its fixtures and then one request, and is undone.
class StatesOfTests : public testing::Test {
 protected:
  StatesOfTests() {
    for (std::size_t load = 1; load <= 1000; ++load) {
      history_.add(load, load % 10 == 1 ? 0 : load - 1);
      hints_.with_effect.push_back(load);
      if (load % 10 != 0) hints_.fixtures[load] = load / 10 * 10 + 1;
    }
  }

  std::optional<LoadNumbers> state_of(std::size_t load, std::size_t needed) {
    const auto send = [&](const LoadNumbers& state, const LoadNumbers&, bool) {
      sent.push_back(state);
      return StateResult{std::ranges::count(state, needed) > 0 ? Likeness::same_data
                                                               : Likeness::none};
    };
    return find_smallest_state({load, hints_, history_, {}, send});
  }

  std::vector<LoadNumbers> sent;

 private:
  NeedHints hints_;
  RequestHistory history_;
};

TEST_F(StatesOfTests, HaveTheirFixturesAsOneUnit) {
  EXPECT_EQ(state_of(1000, 993), LoadNumbers({991, 992, 993, 994, 995, 996, 997, 998, 999}));
  EXPECT_THAT(sent, testing::SizeIs(2));
}

TEST_F(StatesOfTests, NeverHaveWhatAnEarlierTestHasUndone) {
  EXPECT_EQ(state_of(1000, 983), std::nullopt);
  EXPECT_THAT(sent, testing::Each(testing::Each(testing::Gt(990U))));
}

}  // namespace
}  // namespace lockstep::directed
