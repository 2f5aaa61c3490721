#include "harness/matrix/columns.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "backends/backend.hpp"
#include "harness/injection/fault_class.hpp"

namespace lockstep {
namespace {

TEST(MatrixColumnTable, StartsWithAllFaultClassesInTheirOrder) {
  ASSERT_EQ(matrix_columns().size(), all_fault_classes().size() + 3);
  for (std::size_t i = 0; i < all_fault_classes().size(); ++i) {
    EXPECT_EQ(matrix_columns()[i].name, all_fault_classes()[i].name);
  }
}

TEST(MatrixColumnTable, EachColumnInjectsTheFaultThatSelectsIt) {
  for (std::size_t i = 0; i < all_fault_classes().size(); ++i) {
    std::set<std::string> injected;
    for (const char* lock : {"redis-setpx", "zk-seq"}) {
      for (std::uint64_t seed = 1; seed <= 40; ++seed) {
        const Scenario scenario =
            aimed_scenario(*find_backend(lock), all_fault_classes()[i], ResourcePolicy::none, seed);
        for (const Fault& fault : scenario.faults) injected.insert(fault.kind);
      }
    }
    const FaultType& fault = *find_fault_type(matrix_columns()[i].fault);
    if (fault.id == FaultId::contention || fault.id == FaultId::long_work) {
      EXPECT_THAT(injected, testing::IsEmpty());
    } else {
      EXPECT_THAT(injected, testing::Contains(std::string(fault.kinds.front()))) << fault.name;
    }
  }
}

}  // namespace
}  // namespace lockstep
