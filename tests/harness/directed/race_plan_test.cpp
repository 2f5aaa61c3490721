// Which requests of an application in memory meet in a race.
#include <gmock/gmock.h>

#include "tests/harness/directed/race_results.hpp"

namespace lockstep::directed {
namespace {

using testing::ElementsAre;
using tests::FakeApplication;
using tests::FakeRequest;

TEST(RacePlan, ARareBranchMeetsTheOtherEndpoints) {
  FakeApplication app([](FakeRequest& request) {
    if (request.load() == 2) {
      request.increment("credit");
    } else if (request.increment("orders") == 12) {
      request.add_one("credit");
    }
    return 200;
  });
  app.loads = 2;
  app.requests = 40;
  EXPECT_THAT(entries_of(compare(app)), testing::Contains("credit in POST /1 with POST /2"));
}

TEST(RacePlan, TwoRequestsMeetIfOnlyTheirNumbersLeadToOneKey) {
  FakeApplication app([](FakeRequest& request) {
    request.add_one("shard:" + std::to_string(request.number() % 4));
    return 200;
  });
  app.differs_by_request = true;
  app.invariant = [](tests::FakeData data, std::int64_t succeeded) {
    return data["shard:0"] + data["shard:1"] + data["shard:2"] + data["shard:3"] == succeeded;
  };
  EXPECT_EQ(compare(app, {.compares_data = false}).findings.size(), 1U);
}

TEST(RacePlan, ARequestIsAlsoRacedAfterTheLoadsThatGiveItWork) {
  FakeApplication app([](FakeRequest& request) {
    if (request.load() == 2) return request.increment("sales") > 0 ? 200 : 500;
    const std::int64_t sales = request.get("sales");
    request.increment("paid", sales - request.get("paid"));
    return 200;
  });
  app.loads = 2;
  app.requests = 2;
  EXPECT_THAT(entries_of(compare(app)), testing::Contains("paid in POST /1 with itself"));
}

TEST(RacePlan, ARequestThatIsAlwaysRefusedMayGetThroughInARace) {
  FakeApplication app([](FakeRequest& request) {
    if (request.load() == 1) return request.get("state") == 1 ? 200 : 404;
    for (const int state : {1, 2}) request.set("state", state);
    return 200;
  });
  app.loads = 2;
  EXPECT_THAT(entries_of(compare(app)),
              testing::Contains("responses.status in POST /1 with POST /2"));
}

TEST(RacePlan, ARecordedPageWithOneReadSeesAHalfDoneWrite) {
  FakeApplication app([](FakeRequest& request) {
    if (request.load() == 1) return request.get("state") == 1 ? 500 : 200;
    for (const int state : {1, 2}) request.set("state", state);
    return 200;
  });
  app.recorded = {"GET /state", "POST /move"};
  app.loads = 2;
  EXPECT_THAT(entries_of(compare(app)),
              ElementsAre("responses.status in GET /state with POST /move"));
}

TEST(RacePlan, WritesThatEveryPageMakesAreRacedToo) {
  FakeApplication app([](FakeRequest& request) {
    request.set("session", request.get("session") + (request.load() == 5 ? 1 : 0));
    return 200;
  });
  app.recorded = {"GET /a", "GET /b", "GET /c", "GET /d", "POST /spend"};
  app.loads = 5;
  app.prepared = {{"session", 0}};
  const RaceResult result = compare(app);
  EXPECT_THAT(result.findings.at(0).race->overlaps,
              testing::IsSupersetOf({"POST /spend with itself", "GET /a with POST /spend"}));
  EXPECT_FALSE(result.ledger.entries().contains({LedgerKey::Kind::overlap, "GET /a with GET /b"}));
}

TEST(RacePlan, ALoopIsRacedOnceThereIsDataForASecondTurn) {
  FakeApplication app([](FakeRequest& request) {
    if (request.load() == 1) return request.increment("items") > 0 ? 200 : 500;
    const std::int64_t first = request.get("items");
    return first < 5 || request.get("items") == first ? 200 : 500;
  });
  app.loads = 2;
  EXPECT_THAT(entries_of(compare(app)), ElementsAre("responses.status in POST /1 with POST /2"));
}

TEST(RacePlan, TwoReadersOnOneReplicaMeetInItsMemory) {
  for (const bool shares_variable : {false, true}) {
    FakeApplication app([=](FakeRequest& request) {
      const std::string name = shares_variable ? "user" : std::to_string(request.load());
      request.get("tokens");
      request.memory()[name] = static_cast<std::int64_t>(request.load());
      request.get("theme");
      request.answer(request.get(request.memory()[name] == 1 ? "ann" : "bob"));
      return 200;
    });
    app.recorded = {"GET /me", "GET /me"};
    app.loads = 2;
    app.has_threads = true;
    app.prepared = {{"ann", 1}, {"bob", 2}};
    const RaceResult result = compare(app);
    EXPECT_EQ(result.tested_races, 1U);
    EXPECT_EQ(result.findings.size(), shares_variable ? 1U : 0U);
  }
}

}  // namespace
}  // namespace lockstep::directed
