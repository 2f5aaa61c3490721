// The faults sigterm, connection-reset, redis-error and release-race, with built-in locks.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "harness/draw.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

/// One client that works for 2 s, and a fault on it at the given step.
Scenario one_client(const std::string& lock, const std::string& kind, const std::string& step) {
  Scenario scenario;
  scenario.lock = lock;
  scenario.clients = 1;
  scenario.duration = 30s;
  scenario.workload_settings.put("work_min", Duration(2s));
  scenario.workload_settings.put("work_max", Duration(2s));
  fill_defaults(scenario);
  scenario.faults = {{.kind = kind, .targets = {"self"}, .when = {.step = step}}};
  return scenario;
}

Outcome run_traced(const Scenario& scenario) {
  EXPECT_TRUE(problems_of(scenario).empty());
  return run(scenario, {.trace = true});
}

/// The times at which client-1 entered a state, except for its first start.
std::vector<WorldTime> times_of(const Outcome& outcome, const std::string& state) {
  std::vector<WorldTime> times;
  for (const NodeSpan& span : outcome.record.nodes) {
    const bool is_meant = span.node == "client-1" && span.state == state;
    if (is_meant && span.from > WorldTime{}) times.push_back(span.from);
  }
  return times;
}

std::vector<TraceEntry> replies_of_redis(const Outcome& outcome, WorldTime from) {
  std::vector<TraceEntry> replies;
  for (const TraceEntry& entry : outcome.trace.entries) {
    const bool is_of_redis = outcome.trace.nodes.at(entry.peer) == "redis-1";
    const bool is_reply = entry.kind == TraceKind::receive && entry.text != "SYN-ACK";
    if (is_of_redis && is_reply && entry.at >= from) replies.push_back(entry);
  }
  return replies;
}

TEST(Sigterm, ABuiltInClientReleasesExitsAndIsRestartedAfterTheDowntime) {
  Scenario scenario = one_client("redis-setpx", "sigterm", "granted");
  scenario.faults[0].lasts = 3s;
  const Outcome outcome = run_traced(scenario);
  EXPECT_EQ(outcome.record.beliefs.at(0).end, BeliefEnd::released);
  const std::vector<WorldTime> exits = times_of(outcome, "process dead");
  ASSERT_EQ(exits.size(), 1u);
  EXPECT_THAT(times_of(outcome, "up"), testing::ElementsAre(exits[0] + 3s));
  EXPECT_GT(outcome.record.beliefs.at(1).from, exits[0] + 3s);
  EXPECT_EQ(outcome.record.faults.at(0).to, exits[0] + 3s);
}

TEST(Sigterm, AClientThatNeedsLongerThanTheGracePeriodIsKilled) {
  Scenario scenario = one_client("redis-setpx", "sigterm", "granted");
  scenario.faults[0].amount = Duration(1s).count();
  const Outcome outcome = run_traced(scenario);
  EXPECT_EQ(outcome.record.beliefs.at(0).end, BeliefEnd::crashed);
  EXPECT_EQ(outcome.record.beliefs.at(0).to, outcome.record.faults.at(0).from + 1s);
}

TEST(ConnectionReset, TheCommandIsExecutedAndTheClientGetsAResetInsteadOfTheReply) {
  const Outcome outcome = run_traced(one_client("redis-setpx", "connection-reset", "acquiring"));
  const std::vector<TraceEntry> replies = replies_of_redis(outcome, {});
  EXPECT_EQ(replies.at(0).text, "RST");
  EXPECT_EQ(std::ranges::count(replies, "RST", &TraceEntry::text), 1);
  EXPECT_EQ(outcome.record.service.at(0).change, GrantChange::granted);
  EXPECT_LT(outcome.record.service.at(0).at, replies.at(0).at);
}

TEST(RedisErrorFault, TheServerRefusesAnAcquireUntilTheFaultEnds) {
  for (const std::string error : {"READONLY", "OOM", "LOADING"}) {
    Scenario scenario = one_client("redis-setpx", "redis-error", "acquiring");
    scenario.faults[0].targets = {"redis-1"};
    scenario.faults[0].detail = error;
    scenario.faults[0].lasts = 5s;
    const Outcome outcome = run_traced(scenario);
    EXPECT_THAT(replies_of_redis(outcome, {}).at(0).text, testing::HasSubstr(error));
    EXPECT_GT(outcome.record.beliefs.at(0).from, outcome.record.faults.at(0).from + 5s) << error;
  }
}

TEST(RedisErrorFault, IsRejectedWithoutASimulatedRedis) {
  EXPECT_EQ(harmless_to("redlock", "redis-error"), "");
  EXPECT_NE(harmless_to("zk-seq", "redis-error"), "");
}

TEST(ReleaseRace, TheReleaseBeginsWhileARenewalIsInFlight) {
  for (const std::string detail : {"", "slow-reply"}) {
    Scenario scenario = one_client("redis-watchdog", "release-race", "granted");
    scenario.faults[0].detail = detail;
    const Outcome outcome = run_traced(scenario);
    const auto renewal = std::ranges::find(outcome.trace.entries, "renewing", &TraceEntry::text);
    ASSERT_NE(renewal, outcome.trace.entries.end());
    const WorldTime released = outcome.record.beliefs.at(0).to;
    EXPECT_GT(released, renewal->at);
    EXPECT_LT(released, replies_of_redis(outcome, renewal->at).at(0).at);
  }
}

TEST(ReleaseRace, ALockWithoutRenewalIsReleasedBeforeItsLeaseExpires) {
  const Outcome outcome = run_traced(one_client("redis-setpx", "release-race", "granted"));
  EXPECT_EQ(outcome.record.service.at(1).change, GrantChange::released);
}

TEST(ProductionFaults, ATargetOfTheWrongTypeIsRejected) {
  for (const std::string kind : {"sigterm", "connection-reset", "redis-error", "release-race"}) {
    Scenario scenario = one_client("redis-setpx", kind, "granted");
    scenario.faults[0].targets = {"resource"};
    EXPECT_EQ(problems_of(scenario).at(0).where, "faults[0].targets[0]") << kind;
  }
}

TEST(ProductionFaults, SLOW_NoBuiltInLockThrows) {
  for (const Backend& backend : all_backends()) {
    DrawOptions options;
    options.base.lock = backend.name;
    options.base.duration = 20s;
    for (const std::string kind : {"sigterm", "connection-reset", "redis-error", "release-race"}) {
      if (harmless_to(options.base.lock, kind).empty()) options.faults.push_back(kind);
    }
    for (std::uint64_t seed = 1; seed <= 8; ++seed) {
      const Scenario scenario = draw(options, seed);
      EXPECT_TRUE(problems_of(scenario).empty()) << backend.name << ", seed " << seed;
      const Outcome outcome = run(scenario, {.judge = false, .event_limit = 2'000'000});
      EXPECT_EQ(outcome.failure + outcome.gave_up, "") << backend.name << ", seed " << seed;
    }
  }
}

}  // namespace
}  // namespace lockstep
