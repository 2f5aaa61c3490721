// The names that races and interruptions get, on an application in memory.
#include <gmock/gmock.h>

#include "findings/diagnosis/diagnosis.hpp"
#include "harness/directed/window_search.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::directed {
namespace {

using tests::FakeApplication;
using tests::FakeData;
using tests::FakeRequest;

Diagnosis diagnosis_of(FakeApplication& app, const Scenario& failing) {
  Outcome outcome = app.run_one(failing);
  test_cause(outcome, app);
  EXPECT_TRUE(outcome.experiment);
  return diagnose(outcome).value();
}

/// The second request runs before that statement of the first one.
Diagnosis race_before(const std::string& statement, FakeApplication& app,
                      const std::string& server = "cache-1") {
  Order order{.units = {{"app-1", 1, 1, 1}, {"app-2", 2, 1, 2}}, .rivals = 1};
  order.stop = {tests::stop_before(statement, server)};
  return diagnosis_of(app, with_order(FakeApplication::scenario(), order));
}

/// Why the locks of these requests did not prevent a lost update of "sum".
std::string lock_gap_before(const std::string& statement,
                            const std::function<void(FakeRequest&)>& work) {
  FakeApplication app([&](FakeRequest& request) {
    work(request);
    return 200;
  });
  app.invariant = [](FakeData data, std::int64_t succeeded) { return data["sum"] == succeeded; };
  app.checked_data = {"sum"};
  const Diagnosis diagnosis = race_before(statement, app);
  EXPECT_EQ(diagnosis.anomaly, "lost-update");
  return diagnosis.mechanism;
}

void add_under(const std::string& lock, FakeRequest& request) {
  const bool is_granted = request.lock(lock, 10s);
  request.add_one("sum");
  if (is_granted) request.unlock(lock);
}

TEST(LockGaps, NameALockThatOneOrBothRequestsLack) {
  EXPECT_EQ(lock_gap_before("SET sum", [](FakeRequest& request) { request.add_one("sum"); }),
            "no-lock");
  EXPECT_EQ(lock_gap_before("SET sum",
                            [](FakeRequest& request) {
                              if (request.number() == 1) return add_under("job", request);
                              request.add_one("sum");
                            }),
            "one-lock");
}

TEST(LockGaps, NameLocksThatDiffer) {
  EXPECT_EQ(lock_gap_before("SET sum",
                            [](FakeRequest& request) {
                              add_under(request.number() == 1 ? "job" : "task", request);
                            }),
            "different-locks");
}

TEST(LockGaps, NameARefusalThatWasIgnored) {
  EXPECT_EQ(lock_gap_before("SET sum", [](FakeRequest& request) { add_under("job", request); }),
            "refused");
}

TEST(LockGaps, NameAReadBeforeTheLock) {
  EXPECT_EQ(lock_gap_before("SETNX job",
                            [](FakeRequest& request) {
                              const std::int64_t sum = request.get("sum");
                              const bool is_granted = request.lock("job", 10s);
                              request.set("sum", sum + 1);
                              if (is_granted) request.unlock("job");
                            }),
            "read-before-lock");
}

TEST(LockGaps, NameAWriteAfterTheRelease) {
  EXPECT_EQ(lock_gap_before("SET sum",
                            [](FakeRequest& request) {
                              const bool is_granted = request.lock("job", 10s);
                              const std::int64_t sum = request.get("sum");
                              if (is_granted) request.unlock("job");
                              request.set("sum", sum + 1);
                            }),
            "released-before-write");
}

TEST(RaceNames, AnIncrementAfterAStaleCheckIsNoLostUpdate) {
  FakeApplication app([](FakeRequest& request) {
    if (request.get("sold") >= 1) return 409;
    request.increment("sold");
    return 200;
  });
  app.invariant = [](FakeData data, std::int64_t) { return data["sold"] <= 1; };
  app.checked_data = {"sold"};
  EXPECT_EQ(race_before("INCR sold", app).anomaly, "check-then-act");
}

TEST(RaceNames, AnUpdateOfARowLosesAnotherOnlyIfItSetsAValueThatTheClientComputed) {
  for (const bool is_relative : {false, true}) {
    FakeApplication app([is_relative](FakeRequest& request) {
      request.begin();
      const std::int64_t sold = request.get("sold");
      if (sold == 0)
        is_relative ? request.increment_with_timestamp("sold") : request.set("sold", 1);
      request.commit();
      return sold == 0 ? 200 : 409;
    });
    app.invariant = [](const FakeData&, std::int64_t succeeded) { return succeeded <= 1; };
    app.checked_data = {"sold"};
    EXPECT_EQ(race_before(is_relative ? "UPDATE sold" : "SET sold", app, "db-1").anomaly,
              is_relative ? "check-then-act" : "lost-update");
  }
}

TEST(RaceNames, RequestsThatEachMissTheOthersKeyAreAWriteSkew) {
  FakeApplication app([](FakeRequest& request) {
    const bool is_first = request.number() == 1;
    if (request.get(is_first ? "right" : "left") != 0) return 409;
    request.set(is_first ? "left" : "right", 1);
    return 200;
  });
  app.invariant = [](FakeData data, std::int64_t) { return data["left"] + data["right"] <= 1; };
  app.checked_data = {"left", "right"};
  EXPECT_EQ(race_before("SET left", app).anomaly, "write-skew");
}

TEST(RaceNames, TwoKeysThatAreWrittenInOppositeOrdersAreNamedSo) {
  FakeApplication app([](FakeRequest& request) {
    for (const char* key : {"name", "copy"}) request.set(key, request.number());
    return 200;
  });
  app.invariant = [](FakeData data, std::int64_t) { return data["name"] == data["copy"]; };
  app.checked_data = {"name", "copy"};
  EXPECT_EQ(race_before("SET copy", app).anomaly, "write-order");
}

TEST(Interruptions, NameTheWriteThatTookEffectAndTheOneThatDidNot) {
  FakeApplication app([](FakeRequest& request) {
    for (const char* key : {"hits", "debits", "log", "credits", "ends"}) request.increment(key);
    return 200;
  });
  app.invariant = [](FakeData data, std::int64_t) { return data["debits"] == data["credits"]; };
  app.checked_data = {"debits", "credits"};
  Scenario crash = with_order(FakeApplication::scenario(), {.units = {{"app-1", 1, 1, 1}}});
  crash.faults = {
      {"crash", {"self"}, {.step = tests::point_before("INCR log"), .occurrence = 1}, 500ms}};
  const Diagnosis diagnosis = diagnosis_of(app, crash);
  EXPECT_EQ(diagnosis.anomaly, "interrupted-job");
  EXPECT_THAT(diagnosis.cause,
              testing::HasSubstr("INCR on debits took effect, but its INCR on credits never did"));
  EXPECT_THAT(diagnosis.fix.text, testing::HasSubstr("MULTI"));
}

}  // namespace
}  // namespace lockstep::directed
