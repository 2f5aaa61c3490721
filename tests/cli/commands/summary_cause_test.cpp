// The first sentence of a page blames what the run has, and nothing else.
#include <gmock/gmock.h>

#include "backends/backend.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/run.hpp"
#include "reports/diagnosis/story.hpp"
#include "reports/text/summary.hpp"

namespace lockstep::reports {
namespace {

using testing::HasSubstr;
using testing::Not;

/// A run of that cell of the matrix.
Outcome run_under(const char* lock, const char* fault, std::uint64_t seed) {
  return run(
      aimed_scenario(*find_backend(lock), *find_fault_class(fault), ResourcePolicy::none, seed),
      RunOptions{.trace = true});
}

TEST(TheCause, IsNoLeaseWhereTheHolderGaveTheLockBack) {
  const std::string text = upshot(run_under("redis-setnx", "E", 2)).text;
  EXPECT_THAT(text, HasSubstr("client-1 gave the lock back meanwhile"));
  EXPECT_THAT(text, Not(HasSubstr("lease")));
}

TEST(TheCause, IsNoCutWhereMessagesAreOnlySlow) {
  EXPECT_THAT(upshot(run_under("redis-setnx", "S", 1)).text, HasSubstr("its messages were slow"));
}

TEST(TheCause, IsNoLongWorkWhereTheHolderWaitsForALateWrite) {
  const Outcome outcome = run_under("redis-setpx", "E", 1);
  EXPECT_THAT(upshot(outcome).text, HasSubstr("write of client-2 was on its way for 50"));
  EXPECT_EQ(first_violation(outcome).value_or(Story()).assumption, Assumption::delivered_in_time);
}

TEST(TheCause, LeavesNoServerToAHolderThatIsCutFromAll) {
  const std::string text = upshot(run_under("zk-seq", "Pa", 17)).text;
  EXPECT_THAT(text, HasSubstr("did not hear that its lock was gone"));
  EXPECT_THAT(text, Not(HasSubstr("could reach")));
}

}  // namespace
}  // namespace lockstep::reports
