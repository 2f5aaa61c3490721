// Runs whose first reading misleads (tests/data/stories). What each story says is compared with
// what the record and the trace of its run have.
#include <algorithm>

#include "cli/input/scenario_source.hpp"
#include "harness/run.hpp"
#include "tests/cli/driver.hpp"
#include "tests/reports/true_story.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::Not;

class MisleadingRun : public ScratchFolder {
 protected:
  /// What `lockstep run` was given, once more with its trace. Its story has to be true.
  void run_as(std::vector<std::string> words) {
    words.insert(words.begin(), "run");
    words.insert(words.end(), {"-o", path("out")});
    lockstep_with(words);
    const Scenario scenario = load_scenario(path("out/scenario.toml")).value();
    RunOptions options;
    options.trace = true;
    outcome = run(scenario, options);
    story = reports::first_violation(outcome).value_or(reports::Story());
    if (!story.steps.empty()) tests::StoryOf(outcome, story).is_true();
  }
  void run_file(const std::string& name) {
    run_as({std::string(LOCKSTEP_SOURCE_DIR) + "/tests/data/stories/" + name + ".toml"});
  }

  std::string said_of(const std::string& property) const {
    const auto verdict = std::ranges::find(outcome.verdicts, property, &Verdict::property);
    return verdict == outcome.verdicts.end() ? "" : verdict->explanation;
  }
  /// The first grant that ended so.
  ServiceEvent first(GrantChange change) const {
    const auto event = std::ranges::find(outcome.record.service, change, &ServiceEvent::change);
    return event == outcome.record.service.end() ? ServiceEvent() : *event;
  }
  static std::string at(WorldTime time) { return to_text(time) + " s"; }

  Outcome outcome;
  reports::Story story;
};

TEST_F(MisleadingRun, AGrantWithoutAnExpiryIsNotBlamedOnItsHoldersIgnorance) {
  run_as({"redis-setnx-expire", "--faults", "usual", "--swarm", "--seed", "16"});
  EXPECT_EQ(story.assumption, reports::Assumption::left_behind_ends);
  EXPECT_THAT(story.why, HasSubstr("it has no expiry"));
}

TEST_F(MisleadingRun, ALeaseIsNotSaidToRunOutWhenSomebodyFindsItOverMuchLater) {
  run_as({"row-ttl-txntime", "--faults", "usual", "--swarm", "--seed", "1"});
  EXPECT_THAT(story.why, HasSubstr("client-3 found its lease of 16.813 s over at " +
                                   at(first(GrantChange::expired).at)));
}

TEST_F(MisleadingRun, AReleaseThatSucceedsForALockThatIsGoneIsCalledSo) {
  run_as({"somebody-elses-del", "--clients", "1"});
  EXPECT_THAT(story.why, HasSubstr("reported as done when its lock was gone already"));
}

TEST_F(MisleadingRun, WithoutAQuorumNobodyWaitsForItself) {
  run_file("no-quorum-etcd");
  const std::vector<reports::LeadSpan> leaders = reports::lead_spans(outcome.trace);
  ASSERT_FALSE(leaders.empty());
  EXPECT_LT(leaders.back().to, outcome.record.healed_at) << "nobody has led since";
  EXPECT_THAT(story.headline,
              HasSubstr("no quorum: since " + at(outcome.record.leaders.back().to)));
  EXPECT_THAT(story.headline, Not(HasSubstr("self-wait")));
}

TEST_F(MisleadingRun, ClientsThatKnowMoreThanTheirServiceAreTurnedAway) {
  run_file("zk-all-disks-lost");
  ASSERT_FALSE(outcome.record.turned_away.empty());
  const auto is_told = [&](const TurnedAwaySpan& span) {
    const std::string client = reports::client_name(outcome.record, span.process);
    return testing::Value(story.headline, HasSubstr(span.server + " turns " + client +
                                                    " away since " + at(span.from)));
  };
  EXPECT_TRUE(std::ranges::any_of(outcome.record.turned_away, is_told)) << story.headline;
}

TEST_F(MisleadingRun, WhoCouldKnowOfItsLossAndDidNotAskIsToldSo) {
  run_file("ignored-loss-k8s");
  const Belief& hold = outcome.record.beliefs.at(0);
  ASSERT_NE(hold.end, BeliefEnd::released);
  EXPECT_THAT(story.why, HasSubstr("could know from " + at(hold.to)));
  EXPECT_THAT(story.why, Not(HasSubstr("nothing told it")));
}

TEST_F(MisleadingRun, OneClientAloneHasNoRivalThatUndoesItsAttempts) {
  run_file("orphaned-permit-zk");
  ASSERT_EQ(outcome.record.processes.size(), 1U);
  EXPECT_THAT(story.headline, HasSubstr("leaked"));
  EXPECT_THAT(story.headline + story.why, Not(HasSubstr("another's")));
}

TEST_F(MisleadingRun, AHoldThatIsGivenUpTooEarlyIsToldThoughNothingIsViolated) {
  run_file("needless-loss-consul");
  EXPECT_TRUE(story.steps.empty());
  const Belief& hold = outcome.record.beliefs.at(0);
  const auto end = std::ranges::find_if(outcome.record.service, [&](const ServiceEvent& event) {
    return event.owner == hold.owner && event.at > hold.to && event.change != GrantChange::renewed;
  });
  ASSERT_NE(end, outcome.record.service.end());
  EXPECT_THAT(
      said_of("needless-loss"),
      HasSubstr("up at " + at(hold.to) + ", though the service kept it until " + at(end->at)));
}

TEST_F(MisleadingRun, LocksThatAreTakenAndDroppedForEverAreALivelock) {
  run_file("redisson-4050");
  const auto late = [](WorldTime time) { return time > WorldTime(10s) && time < WorldTime(20s); };
  EXPECT_GT(std::ranges::count_if(outcome.record.beliefs, late, &Belief::from), 100);
  EXPECT_TRUE(std::ranges::none_of(outcome.record.resource, late, &ResourceEvent::at));
  EXPECT_THAT(story.headline, testing::StartsWith("livelock"));
}

TEST_F(MisleadingRun, AGrantThatWasOnALostDiskIsNotCalledUnsynced) {
  run_as({"redis-setpx", "--faults", "state-loss", "--set", "persistence=aof", "--set",
          "appendfsync=always", "--swarm", "--seed", "1"});
  EXPECT_THAT(story.why, HasSubstr("lost its disk at " + at(first(GrantChange::forgotten).at)));
  EXPECT_THAT(story.why, Not(HasSubstr("had not been on its disk")));
}

TEST_F(MisleadingRun, ALateReadIsBlamedOnItsWayAndNotOnTheRelease) {
  run_as({"redis-setpx", "--faults", "partition", "--swarm", "--seed", "4"});
  const auto late = std::ranges::find_if(outcome.record.resource, [&](const ResourceEvent& event) {
    const auto hold =
        std::ranges::find(outcome.record.beliefs, event.access.section, &Belief::section);
    return hold->end == BeliefEnd::released && hold->to < event.at;
  });
  ASSERT_NE(late, outcome.record.resource.end());
  EXPECT_FALSE(late->access.write);
  EXPECT_THAT(story.headline, testing::StartsWith("at " + at(late->at) + " a read"));
  EXPECT_THAT(story.why, HasSubstr("in time, but it arrived only at " + at(late->at)));
}

TEST_F(MisleadingRun, NoPauseIsToldAsLongerThanItWasInForce) {
  run_as({"redis-setpx", "--faults", "gc-pause", "--seed", "27"});
  std::size_t cut_short = 0;
  for (const FaultSpan& pause : outcome.record.faults) {
    const Duration lasted = std::min(pause.to, outcome.record.ended_at) - pause.from;
    cut_short += lasted < outcome.scenario.faults.at(pause.fault).lasts ? 1U : 0U;
    EXPECT_THAT(pause.text, HasSubstr("for " + to_text(lasted - lasted % 1ms)));
  }
  EXPECT_GT(cut_short, 0U);
}

TEST_F(MisleadingRun, AGrantThatWasGivenBackIsNotOneThatItsClientNeverHeardOf) {
  run_as({"negative-permits"});
  const Belief& hold = outcome.record.beliefs.at(0);
  ASSERT_EQ(hold.end, BeliefEnd::released);
  EXPECT_THAT(story.headline, HasSubstr("at " + at(first(GrantChange::granted).at) + ", although"));
  EXPECT_THAT(story.headline, HasSubstr("gave it back at " + at(hold.to)));
}

TEST_F(MisleadingRun, ALockWithoutALeaseEndsWithItsConnection) {
  run_as({"pg-session-autoreconnect", "--faults", "usual", "--swarm", "--seed", "6"});
  EXPECT_THAT(said_of("belief-exclusion"),
              HasSubstr("ended with its connection at " + at(first(GrantChange::expired).at)));
  for (const reports::StoryStep& step : story.steps)
    EXPECT_THAT(step.text, Not(HasSubstr("lease")));
}

TEST_F(MisleadingRun, ALeaseThatWasOverwrittenHasNotExpired) {
  run_as({"row-look-then-take", "--faults", "usual", "--swarm", "--seed", "2"});
  const ServiceEvent end = first(GrantChange::expired);
  EXPECT_THAT(said_of("belief-exclusion"),
              HasSubstr("was cut short by " + reports::client_name(outcome.record, end.by)));
  EXPECT_THAT(said_of("belief-exclusion"), Not(HasSubstr("expired")));
}

TEST(MisleadingSweep, WhoseWaitersGiveUpBeforeALeaseEndsSaysThatNobodyTookOver) {
  std::vector<std::string> sweep = {"sweep",      "dynamodb-no-check",
                                    "-w",         "job",
                                    "--faults",   "partition",
                                    "--set",      "work_max=15s",
                                    "--set",      "lease=5s",
                                    "--set",      "every=20s",
                                    "--runs",     "100",
                                    "--no-shrink"};
  const Ran impatient = lockstep_with(sweep);
  EXPECT_THAT(impatient.out, HasSubstr("untested  nobody took over"));
  EXPECT_THAT(impatient.out, HasSubstr("patience=15s"));
  sweep.insert(sweep.end(), {"--set", "patience=15s"});
  const Ran patient = lockstep_with(sweep);
  EXPECT_EQ(patient.code, ExitCode::violation);
  EXPECT_THAT(patient.out, Not(HasSubstr("nobody took over")));
}

TEST(MisleadingSweep, WhoseWorkIsShortSaysThatNoRenewalWasNeeded) {
  std::vector<std::string> sweep = {"sweep", "redis-watchdog", "--faults", "partition", "--runs",
                                    "20",    "--no-shrink"};
  EXPECT_THAT(lockstep_with(sweep).out, HasSubstr("untested  nobody held the lock for longer"));
  sweep.insert(sweep.end(), {"--set", "work_max=30s"});
  EXPECT_THAT(lockstep_with(sweep).out, Not(HasSubstr("nobody held the lock for longer")));
}

TEST_F(MisleadingRun, ASafeCheckNamesTheUpdatesThatWereLostWithoutAPromise) {
  const std::string checks = file("lockstep.json", R"({"schema_version": 1, "checks": [{"name": "a",
      "lock": "redis-setpx-lease", "faults": ["partition"], "runs": 50, "expect": "safe"}]})");
  EXPECT_THAT(lockstep_with({"ci", checks, "-q"}).out, HasSubstr("no-lost-update"));
}

TEST(MisleadingName, OfALibraryLeadsToItsLocks) {
  for (const std::string library : {"shedlock", "redisson", "curator"}) {
    const Ran ran = lockstep_with({"run", library});
    EXPECT_THAT(ran.err, HasSubstr("locks of " + library + " are told here as"));
    EXPECT_THAT(ran.err, Not(HasSubstr("did you mean")));
  }
}

}  // namespace
}  // namespace lockstep
