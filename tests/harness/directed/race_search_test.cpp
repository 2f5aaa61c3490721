// The search for races, on an application in memory.
#include "harness/directed/races/race_search.hpp"

#include <gmock/gmock.h>

#include "core/cancellation.hpp"
#include "tests/harness/directed/race_results.hpp"

namespace lockstep::directed {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using tests::FakeApplication;
using tests::FakeRequest;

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

TEST(RaceSearch, ALostUpdateDiffersFromBothOrders) {
  const RaceResult result = compare(loses_updates);
  ASSERT_THAT(differing_objects(result), ElementsAre("sum"));
  EXPECT_EQ(result.findings[0].diagnosis.differences[0].expected, "(value = 2)");
  EXPECT_EQ(result.findings[0].diagnosis.differences[0].actual, "(value = 1)");
  const Order order = order_in(result.findings[0].run.scenario);
  EXPECT_EQ(order.units.size(), 2U);
  EXPECT_EQ(order.stop.name, tests::stop_before("SET sum"));
}

TEST(RaceSearch, AtomicUpdatesPass) {
  EXPECT_THAT(compare(counts_atomically), finds_no_difference());
}

TEST(RaceSearch, AResultOfTheOtherSerialOrderPasses) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                request.get("last");
                request.set("last", request.number());
                return 200;
              }),
              finds_no_difference());
}

TEST(RaceSearch, AMixOfBothSerialResultsIsADifference) {
  EXPECT_FALSE(compare([](FakeRequest& request) {
                 for (const char* key : {"name", "copy"}) request.set(key, request.number());
                 return 200;
               }).findings.empty());
}

TEST(RaceSearch, TwoLoadsOverlapEvenIfEachHasOneSender) {
  FakeApplication app(loses_updates);
  app.loads = 2;
  app.senders = 1;
  EXPECT_THAT(differing_objects(compare(app)), ElementsAre("sum"));
}

TEST(RaceSearch, AConflictThatTheApplicationRefusesIsNoDifference) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                const std::int64_t old = request.get("sum");
                return request.replace("sum", old, old + 1) ? 200 : 409;
              }),
              finds_no_difference());
}

TEST(RaceSearch, AConflictThatItHidesIsADifference) {
  EXPECT_THAT(differing_objects(compare([](FakeRequest& request) {
                const std::int64_t old = request.get("sum");
                request.replace("sum", old, old + 1);
                return 200;
              })),
              ElementsAre("sum"));
}

TEST(RaceSearch, OnlyTheDataThatVariesBetweenSerialRunsIsIgnored) {
  const RaceResult result = compare([](FakeRequest& request) {
    request.add_one("sum");
    request.set("color", static_cast<std::int64_t>(request.seed() % 100));
    return 200;
  });
  EXPECT_THAT(result.not_compared, ElementsAre("color.value"));
  EXPECT_THAT(differing_objects(result), ElementsAre("sum"));
}

TEST(RaceSearch, TheSearchContinuesPastAcceptedData) {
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

TEST(RaceSearch, ARaceIsFoundBehindManyHarmlessInterleavings) {
  const RaceResult result = compare(has_race_behind_many_statements);
  EXPECT_THAT(differing_objects(result), ElementsAre("sum"));
}

TEST(RaceSearch, ARaceForTheLastItemIsFound) {
  EXPECT_THAT(differing_objects(compare([](FakeRequest& request) {
                if (request.get("sold") >= 5) return 409;
                request.increment("sold");
                return 200;
              })),
              testing::Contains("sold"));
}

TEST(RaceSearch, ADifferenceThatTheDelayCausesAloneIsNoRace) {
  const RaceResult result = compare([](FakeRequest& request) {
    const Duration began = request.now();
    request.increment("hits");
    request.increment("views");
    if (request.now() - began < 10ms) request.increment("sum");
    return 200;
  });
  EXPECT_THAT(result.findings, IsEmpty());
}

TEST(RaceSearch, ADifferenceWithOnlyOneSeedIsNeitherARaceNorAPass) {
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

TEST(RaceSearch, AComparisonThatCouldNotFailHasNoResult) {
  EXPECT_THAT(compare([](FakeRequest& request) {
                request.get("a");
                request.get("b");
                return 200;
              }),
              has_no_result());
  FakeApplication one_sender(loses_updates);
  one_sender.senders = 1;
  EXPECT_THAT(compare(one_sender), has_no_result());
}

TEST(RaceSearch, AReplicaWithoutThreadsGetsARivalOnlyOnce) {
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
    EXPECT_EQ(on_one_replica, has_threads ? 3 : 1);
  }
}

/// Each load has a key of its own, and every third one loses updates.
int has_many_endpoints(FakeRequest& request) {
  const std::string key(request.load(), 'k');
  request.get(key);
  request.load() % 3 == 0 ? request.add_one(key) : (void)request.increment(key);
  return 200;
}

TEST(RaceSearch, GoesOnAfterADifferenceWithTheSameFindingsOnAnyCoresAndShards) {
  FakeApplication app(has_many_endpoints);
  app.loads = app.requests = 24;
  const RaceResult fresh = compare(app);
  ASSERT_EQ(fresh.findings.size(), 8U);
  app.has_batches = true;
  WorkerPool pool(2);
  const RaceResult one_core = compare(app);
  const RaceResult two_cores = compare(app, {.pool = &pool});
  EXPECT_EQ(entries_of(one_core), entries_of(fresh));
  EXPECT_EQ(entries_of(two_cores), entries_of(fresh));
  EXPECT_EQ(two_cores.experiments, one_core.experiments);
  std::vector<std::string> merged;
  for (const std::uint64_t shard : {0U, 1U}) {
    const std::vector<std::string> part = entries_of(compare(app, {.shard = shard, .shards = 2}));
    EXPECT_THAT(part, testing::Not(IsEmpty()));
    merged.insert(merged.end(), part.begin(), part.end());
  }
  EXPECT_THAT(merged, testing::UnorderedElementsAreArray(entries_of(fresh)));
}

TEST(RaceSearch, TheExperimentsGrowLinearlyWithUnrelatedEndpoints) {
  const auto experiments_with = [](std::size_t loads) {
    FakeApplication app(has_many_endpoints);
    app.loads = loads;
    app.requests = 2 * loads;
    return compare(app).experiments;
  };
  EXPECT_LE(experiments_with(30), 10 * experiments_with(3));
}

TEST(RaceSearch, OnlyAFindingNeedsFreshRuns) {
  FakeApplication app(counts_atomically);
  app.has_batches = true;
  EXPECT_THAT(compare(app), finds_no_difference());
  EXPECT_EQ(app.runs.size(), 1U);  // the busy one
  app.handler = loses_updates;
  const RaceResult result = compare(app);
  ASSERT_EQ(result.findings.size(), 1U);
  EXPECT_THAT(app.runs, testing::Contains(result.findings[0].run.scenario));
}

TEST(RaceSearch, OneEntryAcceptsTheRacesWithOneCauseButNoneOfAnotherEndpoint) {
  FakeApplication app(loses_updates);
  app.loads = 2;
  const std::vector<std::string> entries = entries_of(compare(app));
  EXPECT_THAT(entries, ElementsAre("sum among POST /1, POST /2"));
  EXPECT_THAT(compare(app, {.accepted = entries}), finds_no_difference());
  app.loads = 3;
  EXPECT_THAT(compare(app, {.accepted = entries}).findings.at(0).race->overlaps,
              ElementsAre("POST /1 with POST /3", "POST /2 with POST /3", "POST /3 with itself"));
}

TEST(RaceSearch, AnEntryForOneOverlapAcceptsNoOtherOnTheSameData) {
  FakeApplication app(loses_updates);
  app.loads = 2;
  EXPECT_THAT(
      compare(app, {.accepted = {"sum in POST /1 with itself"}}).findings.at(0).race->overlaps,
      ElementsAre("POST /1 with POST /2", "POST /2 with itself"));
}

TEST(RaceSearch, DamagedDataComesBeforeErrorsAndThoseBeforeResponses) {
  FakeApplication app([](FakeRequest& request) {
    const std::string key(request.load(), 'k');
    const std::int64_t old = request.get(key);
    if (request.load() == 2) return request.replace(key, old, old + 1) ? 200 : 500;
    request.set(key, request.load() == 1 ? 1 : old + 1);
    return request.load() == 1 && old == 1 ? 409 : 200;
  });
  app.loads = 3;
  std::vector<RaceRank> ranks;
  std::ranges::transform(compare(app).findings, std::back_inserter(ranks), race_rank_of);
  EXPECT_THAT(ranks, ElementsAre(RaceRank::damaged_data, RaceRank::error, RaceRank::minor));
}

TEST(RaceSearch, ARequestThatFailsButLeavesDataIsNoRefusal) {
  EXPECT_THAT(differing_objects(compare([](FakeRequest& request) {
                request.increment("payments");
                const std::int64_t old = request.get("invoices");
                return request.replace("invoices", old, old + 1) ? 200 : 409;
              })),
              ElementsAre("payments"));
}

TEST(RaceSearch, TheLastOfManyPlacesIsRacedAlthoughOnlyAValueShowsIt) {
  FakeApplication app([](FakeRequest& request) {
    const bool is_free = request.get("guests") < 60;
    request.increment("guests");
    request.set("status:" + std::to_string(request.number()), is_free ? 1 : 0);
    return 200;
  });
  app.requests = 70;
  EXPECT_THAT(differing_objects(compare(app)), ElementsAre(testing::StartsWith("status:")));
}

TEST(RaceSearch, ACacheInMemoryNeitherHidesARaceNorInventsOne) {
  const auto with_cache = [](const tests::FakeHandler& work) {
    return compare([&](FakeRequest& request) {
      tests::FakeData& cache = request.memory();
      if (cache.contains("sum")) return 200;
      cache["sum"] = 1;
      return work(request);
    });
  };
  EXPECT_THAT(differing_objects(with_cache(loses_updates)), ElementsAre("sum"));
  EXPECT_THAT(with_cache(counts_atomically), finds_no_difference());
}

TEST(RaceSearch, ACounterInMemoryIsNotTakenForARandomValue) {
  EXPECT_THAT(differing_objects(compare([](FakeRequest& request) {
                request.set("sum", request.get("sum") + ++request.memory()["amount"]);
                return 200;
              })),
              ElementsAre("sum"));
}

TEST(RaceSearch, AnInvariantMakesTheDifferenceABugUnlessASerialOrderBreaksItToo) {
  FakeApplication app(loses_updates);
  app.has_batches = true;
  app.checked_data = {"sum"};
  app.invariant = [](tests::FakeData data, std::int64_t succeeded) {
    return data["sum"] == succeeded;
  };
  const RaceResult result = compare(app, {.compares_data = false});
  ASSERT_EQ(result.findings.size(), 1U);
  EXPECT_EQ(result.findings[0].race->rank, RaceRank::broken_invariant);
  EXPECT_TRUE(result.findings[0].run.experiment);
  app.invariant = [](tests::FakeData data, std::int64_t) { return data["sum"] == 16; };
  EXPECT_THAT(compare(app, {.compares_data = false}).findings, IsEmpty());
}

TEST(RaceSearch, ACancelledSearchKeepsItsFindings) {
  FakeApplication app(has_many_endpoints);
  app.loads = app.requests = 9;
  bool has_found = false;
  const CancellationScope scope([&] { return has_found; });
  const RaceResult result = compare(app, {.on_finding = [&](const Finding&) { has_found = true; }});
  EXPECT_TRUE(result.was_cut_short);
  EXPECT_THAT(entries_of(result), ElementsAre("kkk in POST /3 with itself"));
  EXPECT_LT(result.tested_races, result.planned_races);
  EXPECT_THAT(obstacles_in(result),
              testing::AllOf(testing::Each(GapKind::out_of_time),
                             testing::SizeIs(result.planned_races - result.tested_races)));
}

TEST(RaceSearch, ACancelledComparisonSaysSo) {
  FakeApplication app(has_race_behind_many_statements);
  const CancellationScope scope([&] { return app.runs.size() > 5; });
  const RaceResult result = compare(app);
  EXPECT_TRUE(result.was_cut_short);
  EXPECT_THAT(result.findings, IsEmpty());
}

TEST(RaceSearch, ASavedRaceFailsAfterItsStatementsAreRewrittenAndPassesAfterAFix) {
  const RaceResult found = compare(loses_updates);
  ASSERT_EQ(found.findings.size(), 1U);
  const auto saved_result = [&](tests::FakeHandler handler) {
    FakeApplication app(std::move(handler));
    return find_races(app.busy_run(),
                      {.longest_stop = 2s,
                       .saved = {{found.findings[0].run.scenario}},
                       .has_only_saved = true},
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

TEST(RaceLedger, ALoadThatNothingCanOverlapIsNotTestedUnlessTheUserExcusesIt) {
  FakeApplication app(has_many_endpoints);
  app.loads = 2;
  app.senders = 1;
  EXPECT_THAT(obstacles_in(compare(app)),
              ElementsAre(GapKind::no_competition, GapKind::no_competition));
  const RaceResult excused = compare(app, {.accepted = {"* in POST /1 with itself"}});
  EXPECT_THAT(obstacles_in(excused), ElementsAre(GapKind::no_competition));
  EXPECT_THAT(excused.used_entries, ElementsAre("* in POST /1 with itself"));
}

TEST(RaceLedger, AWriteThatTheComparisonCannotSeeLeavesItsRaceUntested) {
  FakeApplication app(counts_atomically);
  app.has_batches = true;
  app.unwatched_keys = {"sum"};
  EXPECT_THAT(obstacles_in(compare(app)), ElementsAre(GapKind::unseen_write));
  EXPECT_THAT(compare(app, {.accepted = {"sum"}}), finds_no_difference());
}

TEST(RaceLedger, ABranchThatCannotBeReachedAgainIsNotTested) {
  FakeApplication app([](FakeRequest&) { return 200; });
  bool has_taken_branch = false;
  app.handler = [&](FakeRequest& request) {
    const bool is_recording = app.runs.size() > 1;
    if (request.increment("visits") == 7 && is_recording && !std::exchange(has_taken_branch, true))
      request.add_one("prizes");
    return 200;
  };
  EXPECT_THAT(obstacles_in(compare(app)), ElementsAre(GapKind::uncompared_requests));
}

TEST(RaceLedger, AnInvariantThatNeedsTheWholeLoadCannotClearDamagedData) {
  FakeApplication app(loses_updates);
  app.checked_data = {"sum"};
  app.invariant = [](tests::FakeData data, std::int64_t) { return data["sum"] == 16; };
  EXPECT_THAT(compare(app, {.compares_data = false}), has_no_result());
  app.handler = counts_atomically;
  EXPECT_THAT(compare(app, {.compares_data = false}), finds_no_difference());
}

TEST(RaceLedger, ASavedRaceIsComparedEvenIfOnlyInvariantsCount) {
  const RaceResult found = compare(loses_updates);
  ASSERT_EQ(found.findings.size(), 1U);
  FakeApplication app(loses_updates);
  EXPECT_THAT(
      compare(app, {.saved = {{found.findings[0].run.scenario}}, .compares_data = false}).saved,
      ElementsAre(Status::violated));
}

TEST(AcceptedRaces, EachDamagedValueOfARaceHasAFindingThatShowsIt) {
  FakeApplication app([](FakeRequest& request) {
    request.add_one("views");
    request.add_one("stock");
    return 200;
  });
  EXPECT_THAT(entries_of(compare(app)),
              ElementsAre("views in POST /1 with itself", "stock in POST /1 with itself"));
  EXPECT_THAT(entries_of(compare(app, {.accepted = {"views in POST /1 with itself"}})),
              ElementsAre("stock in POST /1 with itself"));
}

TEST(AcceptedRaces, OnlyAnEntryThatHidesADifferenceIsInUse) {
  const RaceResult result = compare(loses_updates, {"sum", "sun", "sum in POST /2 with itself"});
  EXPECT_THAT(result.used_entries, ElementsAre("sum"));
  EXPECT_EQ(result.ledger.entries().at({LedgerKey::Kind::overlap, "POST /1 with itself"}).status(),
            LedgerStatus::excused);
  EXPECT_THAT(compare(counts_atomically, {"sum"}).used_entries, IsEmpty());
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
  EXPECT_THAT(
      compare([](FakeRequest& request) {
        if (!request.lock("job.lock", 10s)) return 409;
        request.write_elsewhere(Protocol::file, "", "job.lock");
        request.add_one("sum");
        request.unlock("job.lock");
        return 200;
      }),
      testing::AllOf(finds_no_difference(), testing::Field(&RaceResult::unread_stores, IsEmpty())));
}

}  // namespace
}  // namespace lockstep::directed
