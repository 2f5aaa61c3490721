#include "env/destruction_order.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <vector>

namespace lockstep {
namespace {

using testing::ElementsAre;

std::shared_ptr<void> logs_its_destruction(std::vector<int>& log, int number) {
  return {nullptr, [&log, number](void*) { log.push_back(number); }};
}

TEST(DestructionOrder, AVectorDestroysItsFirstElementFirst) {
  std::vector<int> log;
  {
    OrderedVector<std::shared_ptr<void>> elements;
    for (const int number : {1, 2, 3}) elements.push_back(logs_its_destruction(log, number));
  }
  EXPECT_THAT(log, ElementsAre(1, 2, 3));
}

TEST(DestructionOrder, AMapDestroysItsLargestKeyFirst) {
  std::vector<int> log;
  {
    OrderedMap<int, std::shared_ptr<void>> elements;
    for (const int number : {2, 3, 1}) elements[number] = logs_its_destruction(log, number);
  }
  EXPECT_THAT(log, ElementsAre(3, 2, 1));
}

}  // namespace
}  // namespace lockstep
