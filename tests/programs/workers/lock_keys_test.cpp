// What happens to keys in Redis never ends a hold, and key names do not identify a lock.
#include <gmock/gmock.h>

#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

TEST_F(Workers, AHoldOutlastsTheDeletionOfItsKey) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(R"(
acquire("job")
say("holds")
redis("DEL", "job")
time.sleep(2)
say("releases")
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "fail");
}

TEST_F(Workers, ALocksKeyIsFoundByBehaviorWhateverItsName) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(R"(
acquire("k", "PX", 1000)
redis("SET", "status:job", me)
say("holds")
redis("DEL", "status:job")
time.sleep(3)
say("releases")
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "fail");
  EXPECT_THAT(verdict(outcome, "belief-exclusion").witness,
              testing::Contains(testing::Field(&Evidence::sort, "ends-expired")));
}

TEST_F(Workers, ACounterOfFencingTokensIsNotTheLock) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(R"(
for _ in range(2):
    acquire("mutex")
    token = redis("EVAL", 'return redis.call("incr", KEYS[1])', 1, "job")
    say("holds", token=int(token[1:]))
    time.sleep(1)
    say("releases")
    redis("DEL", "mutex")
)");
  EXPECT_EQ(result(outcome, "release-rights"), "pass");
  EXPECT_EQ(result(outcome, "token-order"), "pass");
}

TEST_F(Workers, TheServiceIsNotTestedIfTwoKeysFitALock) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(R"(
acquire("job")
acquire("other")
say("holds")
redis("DEL", "job")
say("releases")
redis("DEL", "other")
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  EXPECT_EQ(result(outcome, "release-rights"), "not-tested");
}

TEST_F(Workers, TheKeysOfNestedLocksAreBothFound) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(R"(
acquire("a")
say("holds", "outer")
acquire("b")
say("holds", "inner")
say("releases", "inner")
redis("DEL", "b")
say("releases", "outer")
redis("DEL", "a")
)");
  EXPECT_EQ(outcome.record.service.size(), 8U);
  EXPECT_EQ(result(outcome, "release-rights"), "pass");
}

}  // namespace
}  // namespace lockstep
