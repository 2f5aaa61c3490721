// Races on values that differ even between correct runs.
#include <gmock/gmock.h>

#include "tests/harness/directed/race_results.hpp"

namespace lockstep::directed {
namespace {

using testing::ElementsAre;
using tests::FakeApplication;
using tests::FakeRequest;

TEST(BlindValues, ATimeIsComparedToWithinTheLengthOfTheExperiment) {
  for (const std::int64_t extension : {std::int64_t{200}, std::int64_t{30} * 86'400'000}) {
    EXPECT_THAT(differing_objects(compare([=](FakeRequest& request) {
                  const std::int64_t until = request.get("until");
                  request.set("until", std::max(until, request.clock()) + extension);
                  return 200;
                })),
                ElementsAre("until"));
  }
}

TEST(BlindValues, ATimeThatIsReadAndThenSetFromTheClockPasses) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                request.get("updated");
                request.get("expires");
                request.set("updated", request.clock());
                request.set("expires", request.clock() + 3'600'000);
                return 200;
              }),
              finds_no_difference());
}

std::int64_t random_amount(const FakeRequest& request) {
  return (request.now().count() / 1000 * 7919) % 997;
}

TEST(BlindValues, ACycleOnAValueThatCannotBeComparedIsAFinding) {
  const tests::FakeHandler adds_random_amounts = [](FakeRequest& request) {
    const std::int64_t old = request.get("sum");
    request.set("sum", old + random_amount(request));
    return 200;
  };
  EXPECT_THAT(entries_of(compare(adds_random_amounts)), ElementsAre("sum in POST /1 with itself"));
  EXPECT_THAT(compare(adds_random_amounts, {"sum"}), finds_no_difference());
}

TEST(BlindValues, ACycleThroughTwoSuchValuesIsAFinding) {
  FakeApplication app([](FakeRequest& request) {
    const bool is_first = request.load() == 1;
    const std::int64_t other = request.get(is_first ? "b" : "a");
    request.set(is_first ? "a" : "b", other + random_amount(request));
    return 200;
  });
  app.loads = 2;
  app.has_batches = true;
  EXPECT_THAT(entries_of(compare(app)), ElementsAre("a, b in POST /1 with POST /2"));
}

TEST(BlindValues, AReadThatIsRepeatedWithoutAConflictStillCounts) {
  EXPECT_THAT(differing_objects(compare([](FakeRequest& request) {
                const std::int64_t old = request.get("sum");
                if (!request.lock("lock", 10s)) return 409;
                request.get("sum");
                request.set("sum", old + random_amount(request));
                request.unlock("lock");
                return 200;
              })),
              ElementsAre("sum"));
}

TEST(BlindValues, ARetryAfterAConflictIsNoCycle) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                for (;;) {
                  const std::int64_t old = request.get("sum");
                  if (request.replace("sum", old, old + random_amount(request))) return 200;
                }
              }),
              finds_no_difference());
}

/// The second load stores something that looks random, after it has read both halves of a transfer.
RaceResult compare_with_backup(
    const std::function<std::int64_t(FakeRequest&, std::int64_t)>& seal) {
  FakeApplication app([&](FakeRequest& request) {
    if (request.load() == 1) {
      request.increment("checking", -10);
      request.increment("savings", 10);
      return 200;
    }
    const std::int64_t checking = request.get("checking");
    request.set("backup", seal(request, checking + request.get("savings")));
    return 200;
  });
  app.loads = 2;
  app.has_batches = true;
  return compare(app);
}

TEST(BlindValues, WrongContentShowsInAValueThatIsSealedWithTheSameRandomBytes) {
  const auto encrypt = [](FakeRequest& request, std::int64_t sum) {
    return request.random() + sum;
  };
  EXPECT_THAT(entries_of(compare_with_backup(encrypt)),
              ElementsAre("backup in POST /1 with POST /2"));
}

TEST(BlindValues, MixedReadsThatDoNotGoIntoARandomValuePass) {
  const auto token = [](FakeRequest& request, std::int64_t) { return request.random(); };
  EXPECT_THAT(compare_with_backup(token), finds_no_difference());
  const auto signed_time = [](FakeRequest& request, std::int64_t) {
    return request.random() + request.clock();
  };
  EXPECT_THAT(compare_with_backup(signed_time), finds_no_difference());
}

}  // namespace
}  // namespace lockstep::directed
