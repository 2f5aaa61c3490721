// How a busy run that breaks an invariant becomes an order of a few requests, and a window.
#include <gmock/gmock.h>

#include "findings/diagnosis/diagnosis.hpp"
#include "harness/directed/load_shrinking.hpp"
#include "harness/directed/suspected_races.hpp"
#include "harness/directed/window_search.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::directed {
namespace {

using tests::FakeApplication;
using tests::FakeData;
using tests::FakeRequest;

FakeApplication counter_with(tests::FakeHandler handler) {
  FakeApplication app(std::move(handler));
  app.invariant = [](FakeData data, std::int64_t succeeded) { return data["sum"] >= succeeded; };
  app.checked_data = {"sum"};
  return app;
}

/// The shrunk run with its experiment. It has no order if the shrinking found none.
Outcome explained(const Outcome& busy, FakeApplication& app) {
  EXPECT_EQ(busy.verdicts.at(0).status, Status::violated);
  const std::optional<Scenario> small = shrink_load(busy, {.longest_stop = 2s}, app);
  if (!small) return busy;
  Outcome outcome = app.run_one(*small);
  test_cause(outcome, app);
  return outcome;
}

/// The statements before which the stop or the fault does the damage.
std::vector<std::string> harmful_statements(const Outcome& outcome) {
  if (!outcome.experiment) return {};
  const Experiment& experiment = *outcome.experiment;
  const EventLog& log = *experiment.control.record.events;
  std::vector<std::string> statements;
  for (std::size_t i = experiment.first; i <= experiment.last; ++i)
    statements.push_back(log.events[log.visits[experiment.visits[i]].event.value()].shape);
  return statements;
}

Scenario with_fault(const std::string& kind, const std::string& statement, Duration lasts) {
  Scenario scenario = FakeApplication::scenario();
  scenario.faults = {
      {kind, {"self"}, {.step = tests::point_before(statement), .occurrence = 5}, lasts}};
  return scenario;
}

TEST(LoadShrinking, ALostUpdateNeedsTwoRequests) {
  FakeApplication app = counter_with([](FakeRequest& request) {
    request.add_one("sum");
    return 200;
  });
  const Outcome outcome = explained(app.busy_run_with_overlap("SET sum"), app);
  EXPECT_EQ(order_in(outcome.scenario).units.size(), 2U);
  ASSERT_TRUE(outcome.experiment);
  EXPECT_EQ(outcome.experiment->kind, Experiment::Kind::race);
  EXPECT_EQ(outcome.experiment->differences.at(0).expected, "(value = 2)");
  EXPECT_EQ(diagnose(outcome).value().anomaly, "lost-update");
}

TEST(LoadShrinking, ItsOrdersDoNotGrowWithTheBusyRun) {
  FakeApplication app = counter_with([](FakeRequest& request) {
    request.add_one("sum");
    return 200;
  });
  app.requests = most_units_in_shrinking + 50;
  const Outcome outcome = explained(app.busy_run_with_overlap("SET sum"), app);
  EXPECT_EQ(order_in(outcome.scenario).units.size(), 2U);
  std::size_t longest = 0;
  for (const Scenario& run : app.runs) longest = std::max(longest, order_in(run).units.size());
  EXPECT_EQ(longest, most_units_in_shrinking);
}

TEST(LoadShrinking, ARaceForTheLastItemKeepsTheRequestsBeforeIt) {
  FakeApplication app([](FakeRequest& request) {
    if (request.get("sold") >= 3) return 409;
    request.increment("sold");
    return 200;
  });
  app.invariant = [](FakeData data, std::int64_t) { return data["sold"] <= 3; };
  app.checked_data = {"sold"};
  const Order order = order_in(explained(app.busy_run_with_overlap("INCR sold"), app).scenario);
  EXPECT_EQ(order.units.size(), 4U);
  EXPECT_EQ(order.stopped, 2U);
}

TEST(LoadShrinking, TriesTheStopsInDamagedDataFirstAndThoseAtALockLast) {
  FakeApplication app = counter_with([](FakeRequest& request) {
    request.add_one("sum");
    request.add_one("hits");
    if (request.lock("mutex", 10s)) request.unlock("mutex");
    return 200;
  });
  const Outcome busy = app.busy_run();
  const Outcome serial = app.run_one(with_order(busy.scenario, serial_order_of(busy, app, 2s)));
  std::vector<std::string> stops;
  for (const SuspectedRace& race : suspected_races_in(serial, {"sum"})) {
    if (race.promise < SuspectedRace::Promise::three_units) stops.push_back(race.order.stop.name);
  }
  EXPECT_THAT(stops,
              testing::ElementsAre(tests::stop_before("SET sum"), tests::stop_before("SET hits"),
                                   tests::stop_before("GET hits")));
}

TEST(LoadShrinking, ABugWithoutConcurrencyGetsTheFirstRequestThatShowsIt) {
  FakeApplication app = counter_with([](FakeRequest& request) {
    request.increment(request.number() == 6 ? "other" : "sum");
    return 200;
  });
  const Outcome outcome = explained(app.busy_run(), app);
  EXPECT_EQ(order_in(outcome.scenario).units.size(), 6U);
  ASSERT_TRUE(outcome.experiment);
  EXPECT_EQ(outcome.experiment->kind, Experiment::Kind::serial);
}

int skips_its_write_if_slow(FakeRequest& request) {
  const Duration began = request.now();
  request.get("sum");
  request.add_one("hits");
  if (request.now() - began < 10ms) request.increment("sum");
  return 200;
}

TEST(LoadShrinking, DamageThatTheDelayDoesAloneIsNoRace) {
  FakeApplication app = counter_with(skips_its_write_if_slow);
  EXPECT_FALSE(is_directed(explained(app.busy_run_with_overlap("SET hits"), app).scenario));
}

TEST(LoadShrinking, SuchDamageAfterAPauseIsBlamedOnThePause) {
  FakeApplication app = counter_with(skips_its_write_if_slow);
  const Outcome outcome = explained(app.run_one(with_fault("pause", "SET hits", 1s)), app);
  EXPECT_EQ(order_in(outcome.scenario).units.size(), 1U);
  EXPECT_EQ(outcome.scenario.faults.size(), 1U);
}

TEST(Windows, CoverEveryStopThatLosesTheUpdateAndNoHarmlessRaceAroundIt) {
  FakeApplication app = counter_with([](FakeRequest& request) {
    const std::int64_t hits = request.get("hits");
    const std::int64_t sum = request.get("sum");
    request.get("price");
    request.get("tax");
    request.set("sum", sum + 1);
    request.set("hits", hits + 1);
    return 200;
  });
  for (const char* statement : {"GET price", "GET tax", "SET sum"}) {
    Order order{.units = {{"app-1", 1, 1, 1}, {"app-2", 2, 1, 2}}, .rivals = 1};
    order.stop = {tests::stop_before(statement)};
    Outcome outcome = app.run_one(with_order(FakeApplication::scenario(), order));
    test_cause(outcome, app);
    EXPECT_THAT(harmful_statements(outcome),
                testing::ElementsAre("GET price", "GET tax", "SET sum"));
  }
}

TEST(Windows, OfACrashEndWithTheWriteThatItPrevents) {
  FakeApplication app([](FakeRequest& request) {
    for (const char* key : {"hits", "debits", "log", "credits", "ends"}) request.increment(key);
    return 200;
  });
  app.invariant = [](FakeData data, std::int64_t) { return data["debits"] == data["credits"]; };
  app.checked_data = {"debits", "credits"};
  const Outcome outcome = explained(app.run_one(with_fault("crash", "INCR log", 500ms)), app);
  EXPECT_EQ(order_in(outcome.scenario).units.size(), 1U);
  EXPECT_THAT(harmful_statements(outcome), testing::ElementsAre("INCR log", "INCR credits"));
}

TEST(Windows, NeedSerialOrdersThatPass) {
  FakeApplication app = counter_with([](FakeRequest& request) {
    request.set("sum", request.get("sum"));
    return 200;
  });
  Order order{.units = {{"app-1", 1, 1, 1}, {"app-2", 2, 1, 2}}, .rivals = 1};
  order.stop = {tests::stop_before("SET sum")};
  Outcome outcome = app.run_one(with_order(FakeApplication::scenario(), order));
  ASSERT_EQ(outcome.verdicts.at(0).status, Status::violated);
  test_cause(outcome, app);
  EXPECT_FALSE(outcome.experiment);
}

}  // namespace
}  // namespace lockstep::directed
