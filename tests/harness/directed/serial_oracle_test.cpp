// The comparison with serial orders, on an application in memory.
#include "harness/directed/serial_oracle.hpp"

#include <gmock/gmock.h>

#include "core/cancellation.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::directed {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using tests::FakeApplication;
using tests::FakeRequest;

OracleResult compare(FakeApplication& app, std::vector<std::string> accepted = {}) {
  return compare_with_serial_orders(app.busy_run(),
                                    {.longest_stop = 2s, .accepted = std::move(accepted)}, app);
}

OracleResult compare(tests::FakeHandler handler, std::vector<std::string> accepted = {}) {
  FakeApplication app(std::move(handler));
  return compare(app, std::move(accepted));
}

std::vector<std::string> differing_objects(const OracleResult& result) {
  std::vector<std::string> objects;
  for (const DataDifference& one : result.differences) objects.push_back(one.object);
  return objects;
}

MATCHER(finds_no_difference, "") {
  *result_listener << arg.compared << " compared. " << arg.obstacle;
  return !arg.failure && arg.obstacle.empty() && arg.compared > 0 && !arg.was_cut_short;
}

MATCHER(has_no_result, "") {
  return !arg.failure && !arg.obstacle.empty();
}

int loses_updates(FakeRequest& request) {
  request.add_one("sum");
  return 200;
}

int counts_atomically(FakeRequest& request) {
  request.increment("sum");
  request.increment("hits");
  return 200;
}

int has_race_behind_many_statements(FakeRequest& request) {
  request.add_one("sum");
  for (int i = 0; i < 45; ++i) request.increment("hits");
  return 200;
}

TEST(SerialOracle, ALostUpdateDiffersFromBothOrders) {
  const OracleResult result = compare(loses_updates);
  ASSERT_TRUE(result.failure);
  ASSERT_THAT(differing_objects(result), ElementsAre("sum"));
  EXPECT_EQ(result.differences[0].expected, "(value = 2)");
  EXPECT_EQ(result.differences[0].actual, "(value = 1)");
  const Order order = order_in(result.failure->scenario);
  EXPECT_EQ(order.units.size(), 2U);
  EXPECT_EQ(order.stop.name, tests::stop_before("SET sum"));
}

TEST(SerialOracle, AtomicUpdatesPass) {
  EXPECT_THAT(compare(counts_atomically), finds_no_difference());
}

TEST(SerialOracle, AResultOfTheOtherSerialOrderPasses) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                request.get("last");
                request.set("last", request.number());
                return 200;
              }),
              finds_no_difference());
}

TEST(SerialOracle, AMixOfBothSerialResultsIsADifference) {
  EXPECT_TRUE(compare([](FakeRequest& request) {
                for (const char* key : {"name", "copy"}) request.set(key, request.number());
                return 200;
              }).failure);
}

TEST(SerialOracle, TwoLoadsOverlapEvenIfEachHasOneSender) {
  FakeApplication app(loses_updates);
  app.loads = 2;
  app.senders = 1;
  EXPECT_THAT(differing_objects(compare(app)), ElementsAre("sum"));
}

TEST(SerialOracle, AConflictThatTheApplicationRefusesIsNoDifference) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                const std::int64_t old = request.get("sum");
                return request.replace("sum", old, old + 1) ? 200 : 409;
              }),
              finds_no_difference());
}

TEST(SerialOracle, AConflictThatItHidesIsADifference) {
  EXPECT_THAT(differing_objects(compare([](FakeRequest& request) {
                const std::int64_t old = request.get("sum");
                request.replace("sum", old, old + 1);
                return 200;
              })),
              ElementsAre("sum"));
}

TEST(SerialOracle, OnlyTheDataThatVariesBetweenSerialRunsIsIgnored) {
  const OracleResult result = compare([](FakeRequest& request) {
    request.add_one("sum");
    request.set("updated", request.now().count());
    return 200;
  });
  EXPECT_THAT(result.ignored, ElementsAre("updated.value"));
  EXPECT_THAT(differing_objects(result), ElementsAre("sum"));
}

TEST(SerialOracle, TheSearchContinuesPastAcceptedData) {
  const auto with_two_races = [](FakeRequest& request) {
    request.add_one("sum");
    request.add_one("stats:hits");
    return 200;
  };
  EXPECT_THAT(differing_objects(compare(with_two_races, {"stats:*"})), ElementsAre("sum"));
  EXPECT_THAT(compare(
                  [](FakeRequest& request) {
                    request.add_one("hits");
                    request.increment("sum");
                    return 200;
                  },
                  {"hits"}),
              finds_no_difference());
}

TEST(SerialOracle, ARaceIsFoundBehindManyHarmlessInterleavings) {
  const OracleResult result = compare(has_race_behind_many_statements);
  EXPECT_THAT(differing_objects(result), ElementsAre("sum"));
  EXPECT_GT(result.compared, 40U);
}

TEST(SerialOracle, ARaceForTheLastItemIsFound) {
  EXPECT_THAT(differing_objects(compare([](FakeRequest& request) {
                if (request.get("sold") >= 5) return 409;
                request.increment("sold");
                return 200;
              })),
              testing::Contains("sold"));
}

TEST(SerialOracle, ADifferenceThatTheDelayCausesAloneIsNoRace) {
  const OracleResult result = compare([](FakeRequest& request) {
    const Duration began = request.now();
    request.increment("hits");
    request.increment("views");
    if (request.now() - began < 10ms) request.increment("sum");
    return 200;
  });
  EXPECT_FALSE(result.failure);
  EXPECT_GT(result.skipped, 0U);
}

TEST(SerialOracle, ADifferenceWithOnlyOneSeedIsNeitherARaceNorAPass) {
  const std::uint64_t seed = FakeApplication::scenario().seed;
  EXPECT_THAT(compare([seed](FakeRequest& request) {
                const std::int64_t old = request.get("sum");
                if (request.seed() == seed) {
                  request.set("sum", old + 1);
                } else {
                  request.increment("sum");
                }
                return 200;
              }),
              has_no_result());
}

TEST(SerialOracle, AComparisonThatCouldNotFailHasNoResult) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                request.get("a");
                request.get("b");
                return 200;
              }),
              has_no_result());
  EXPECT_THAT(compare([](FakeRequest& request) {
                request.set("sum", request.get("sum") + request.now().count());
                return 200;
              }),
              has_no_result());
  FakeApplication one_sender(loses_updates);
  one_sender.senders = 1;
  EXPECT_THAT(compare(one_sender), has_no_result());
}

TEST(SerialOracle, AReplicaWithoutThreadsGetsARivalOnlyOnce) {
  for (const bool has_threads : {false, true}) {
    FakeApplication app([](FakeRequest& request) {
      for (int i = 0; i < 3; ++i) request.increment("sum");
      return 200;
    });
    app.has_threads = has_threads;
    compare(app);
    const auto on_one_replica = std::ranges::count_if(app.runs, [](const Scenario& run) {
      const Order order = order_in(run);
      return order.has_stop() && order.units.front().node == order.units.back().node;
    });
    EXPECT_EQ(on_one_replica, has_threads ? 2 : 1);
  }
}

TEST(SerialOracle, TheResultDoesNotDependOnTheSizeOfTheBatches) {
  for (const auto handler : {has_race_behind_many_statements, counts_atomically}) {
    FakeApplication single(handler);
    FakeApplication parallel(handler);
    parallel.batch = 8;
    const OracleResult one = compare(single);
    const OracleResult other = compare(parallel);
    EXPECT_EQ(single.largest_batch, 1U);
    EXPECT_GT(parallel.largest_batch, 1U);
    EXPECT_EQ(one.runs, single.runs.size() - 1);  // The first one is the busy run.
    EXPECT_EQ(std::tie(one.runs, one.compared, one.skipped),
              std::tie(other.runs, other.compared, other.skipped));
    EXPECT_TRUE(one.failure.value_or(Outcome()).scenario ==
                other.failure.value_or(Outcome()).scenario);
  }
}

TEST(SerialOracle, ACancelledComparisonSaysSo) {
  FakeApplication app(has_race_behind_many_statements);
  const CancellationScope scope([&] { return app.runs.size() > 5; });
  const OracleResult result = compare(app);
  EXPECT_TRUE(result.was_cut_short);
  EXPECT_FALSE(result.failure);
  EXPECT_GT(result.skipped, 0U);
}

TEST(SerialOracle, ASavedRaceFailsAfterItsStatementsAreRewrittenAndPassesAfterAFix) {
  const OracleResult found = compare(loses_updates);
  ASSERT_TRUE(found.failure);
  const auto saved_result = [&](tests::FakeHandler handler) {
    FakeApplication app(std::move(handler));
    return compare_with_serial_orders(
               app.busy_run(),
               {.longest_stop = 2s, .saved = {found.failure->scenario}, .has_only_saved = true},
               app)
        .saved;
  };
  EXPECT_THAT(saved_result([](FakeRequest& request) {
                const std::int64_t old = request.get("sum");
                request.replace("sum", old, old + 1);
                return 200;
              }),
              ElementsAre(Status::violated));
  EXPECT_THAT(saved_result(counts_atomically), ElementsAre(Status::holds));
}

tests::FakeHandler also_writing(Protocol protocol, const std::string& server,
                                const std::string& object) {
  return [=](FakeRequest& request) {
    request.write_elsewhere(protocol, server, object);
    return counts_atomically(request);
  };
}

TEST(UnreadStores, AreNamedBesideAStoreThatIsCompared) {
  EXPECT_THAT(compare(also_writing(Protocol::file, "", "bank.db")).unread_stores,
              ElementsAre("bank.db"));
  for (const Protocol protocol : {Protocol::etcd, Protocol::http, Protocol::unknown})
    EXPECT_THAT(compare(also_writing(protocol, "queue-1", "a")).unread_stores,
                ElementsAre("queue"));
}

TEST(UnreadStores, IncludeAKnownStoreWhoseConnectionCannotBeRead) {
  EXPECT_THAT(compare(also_writing(Protocol::unknown, "db-1", "")).unread_stores,
              ElementsAre("db"));
}

TEST(UnreadStores, LeaveOutAcceptedOnesOtherProgramsAndLockFiles) {
  EXPECT_THAT(compare(also_writing(Protocol::file, "", "bank.db"), {"bank.db"}).unread_stores,
              IsEmpty());
  EXPECT_THAT(compare(also_writing(Protocol::http, "app-2", "a")).unread_stores, IsEmpty());
  EXPECT_THAT(compare([](FakeRequest& request) {
                if (!request.lock("job.lock", 10s)) return 409;
                request.write_elsewhere(Protocol::file, "", "job.lock");
                request.add_one("sum");
                request.unlock("job.lock");
                return 200;
              }),
              testing::AllOf(finds_no_difference(),
                             testing::Field(&OracleResult::unread_stores, IsEmpty())));
}

}  // namespace
}  // namespace lockstep::directed
