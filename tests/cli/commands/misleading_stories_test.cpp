// Runs whose cause is easy to misread (tests/data/stories). The times and names in each explanation
// are compared with the run's record, and its wording with a golden file.
#include <algorithm>

#include "cli/input/scenario_file.hpp"
#include "cli/output/run_files.hpp"
#include "harness/run.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/reports/story_checker.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class MisleadingRun : public ScratchFolder {
 protected:
  /// Runs `lockstep run`, repeats the run with tracing, and checks its story against the record.
  void run_as(std::vector<std::string> words) {
    words.insert(words.begin(), "run");
    words.insert(words.end(), {"-o", path("out")});
    lockstep_with(words);
    const Scenario scenario = load_scenario(path("out/scenario.toml")).value();
    RunOptions options;
    options.trace = true;
    outcome = run(scenario, options);
    add_counterfactuals(outcome);
    story = first_violation(outcome).value_or(Story());
    if (!story.steps.empty()) tests::StoryChecker(outcome, story).expect_matches_record();
  }
  void run_file(const std::string& name) {
    run_as({std::string(LOCKSTEP_SOURCE_DIR) + "/tests/data/stories/" + name + ".toml"});
  }

  std::string explanation_of(const std::string& property) const {
    const auto verdict = std::ranges::find(outcome.verdicts, property, &Verdict::property);
    return verdict == outcome.verdicts.end() ? "" : verdict->explanation;
  }
  /// The first event of the service with that change.
  ServiceEvent first(GrantChange change) const {
    const auto event = std::ranges::find(outcome.record.service, change, &ServiceEvent::change);
    return event == outcome.record.service.end() ? ServiceEvent() : *event;
  }
  WorldTime decisive_time() const {
    return story.steps.at(story.decisive.value_or(story.steps.size())).at;
  }
  static std::string at(WorldTime time) { return to_text(time) + " s"; }
  void expect_story(const std::string& name) const {
    expect_cli_golden("stories/" + name, story.headline + "\n" + story.why);
  }

  Outcome outcome;
  Story story;
};

TEST_F(MisleadingRun, BlamesTheMissingExpiryAndNotTheHolder) {
  run_as({"redis-setnx-expire", "--faults", "default", "--swarm", "--seed", "16"});
  EXPECT_EQ(story.assumption, Assumption::left_behind_ends);
  expect_story("no_expiry");
}

TEST_F(MisleadingRun, DistinguishesAnExpiryFromItsLaterDiscovery) {
  run_as({"row-ttl-txntime", "--faults", "default", "--swarm", "--seed", "1"});
  const auto& service = outcome.record.service;
  EXPECT_TRUE(std::ranges::any_of(service, [&](const ServiceEvent& event) {
    return event.change == GrantChange::expired && event.at == decisive_time();
  }));
  expect_story("expiry_found_late");
}

TEST_F(MisleadingRun, ReportsASuccessfulReleaseOfALostLock) {
  run_as({"somebody-elses-del", "--clients", "1"});
  expect_story("release_of_lost_lock");
}

TEST_F(MisleadingRun, BlamesTheLostQuorumAndNotASelfDeadlock) {
  run_file("no-quorum-etcd");
  const std::vector<LeadSpan> leaders = lead_spans(outcome.trace);
  ASSERT_FALSE(leaders.empty());
  EXPECT_LT(leaders.back().to, outcome.record.healed_at) << "nobody has led since";
  EXPECT_THAT(story.headline, HasSubstr(at(outcome.record.leaders.back().to)));
  expect_story("no_quorum");
}

TEST_F(MisleadingRun, ReportsThatAServerWithoutItsStateRejectsClients) {
  run_file("zk-all-disks-lost");
  ASSERT_FALSE(outcome.record.turned_away.empty());
  const auto is_in_headline = [&](const TurnedAwaySpan& span) {
    const std::string client = client_name(outcome.record, span.process);
    return testing::Value(story.headline, testing::AllOf(HasSubstr(span.server), HasSubstr(client),
                                                         HasSubstr(at(span.from))));
  };
  EXPECT_TRUE(std::ranges::any_of(outcome.record.turned_away, is_in_headline)) << story.headline;
  expect_story("clients_rejected");
}

TEST_F(MisleadingRun, ReportsThatAClientIgnoredALossItCouldDetect) {
  run_file("ignored-loss-k8s");
  const Belief& hold = outcome.record.beliefs.at(0);
  ASSERT_NE(hold.end, BeliefEnd::released);
  EXPECT_THAT(story.why, HasSubstr(at(hold.to)));
  expect_story("ignored_loss");
}

TEST_F(MisleadingRun, DoesNotBlameAnotherClientIfThereIsOnlyOne) {
  run_file("orphaned-permit-zk");
  ASSERT_EQ(outcome.record.processes.size(), 1U);
  expect_story("leaked_permit");
}

TEST_F(MisleadingRun, ReportsANeedlessLossWithoutAViolation) {
  run_file("needless-loss-consul");
  EXPECT_TRUE(story.steps.empty());
  const Belief& hold = outcome.record.beliefs.at(0);
  const auto end = std::ranges::find_if(outcome.record.service, [&](const ServiceEvent& event) {
    return event.owner == hold.owner && event.at > hold.to && event.change != GrantChange::renewed;
  });
  ASSERT_NE(end, outcome.record.service.end());
  EXPECT_THAT(explanation_of("needless-loss"),
              testing::AllOf(HasSubstr(at(hold.to)), HasSubstr(at(end->at))));
  expect_cli_golden("stories/needless_loss", explanation_of("needless-loss"));
}

TEST_F(MisleadingRun, ReportsEndlessAcquisitionsWithoutWorkAsALivelock) {
  run_file("redisson-4050");
  const auto late = [](WorldTime time) { return time > WorldTime(10s) && time < WorldTime(20s); };
  EXPECT_GT(std::ranges::count_if(outcome.record.beliefs, late, &Belief::from), 100);
  EXPECT_TRUE(std::ranges::none_of(outcome.record.resource, late, &ResourceEvent::at));
  expect_story("livelock");
}

TEST_F(MisleadingRun, AGrantThatWasOnALostDiskIsNotCalledUnsynced) {
  run_as({"redis-setpx", "--faults", "state-loss", "--set", "persistence=aof", "--set",
          "appendfsync=always", "--swarm", "--seed", "1"});
  EXPECT_EQ(decisive_time(), first(GrantChange::forgotten).at);
  expect_story("lost_disk");
}

TEST_F(MisleadingRun, BlamesALateReadOnTheNetworkAndNotOnTheRelease) {
  run_as({"redis-setpx", "--faults", "partition", "--swarm", "--seed", "4"});
  const auto late = std::ranges::find_if(outcome.record.resource, [&](const ResourceEvent& event) {
    const auto hold =
        std::ranges::find(outcome.record.beliefs, event.access.section, &Belief::section);
    return hold->end == BeliefEnd::released && hold->to < event.at;
  });
  ASSERT_NE(late, outcome.record.resource.end());
  EXPECT_FALSE(late->access.write);
  EXPECT_THAT(story.headline, HasSubstr(at(late->at)));
  EXPECT_EQ(decisive_time(), late->at);
  expect_story("late_read");
}

TEST_F(MisleadingRun, ReportsTheActualLengthOfAnInterruptedPause) {
  run_as({"redis-setpx", "--faults", "pause", "--seed", "27"});
  std::size_t cut_short = 0;
  for (const FaultSpan& pause : outcome.record.faults) {
    const Duration lasted = std::min(pause.to, outcome.record.ended_at) - pause.from;
    cut_short += lasted < outcome.scenario.faults.at(pause.fault).lasts ? 1U : 0U;
    EXPECT_THAT(pause.text, HasSubstr("for " + to_text(lasted - lasted % 1ms)));
  }
  EXPECT_GT(cut_short, 0U);
}

TEST_F(MisleadingRun, DistinguishesAReleasedGrantFromAnUnacknowledgedOne) {
  run_as({"negative-permits"});
  const Belief& hold = outcome.record.beliefs.at(0);
  ASSERT_EQ(hold.end, BeliefEnd::released);
  EXPECT_THAT(story.headline, HasSubstr(at(first(GrantChange::granted).at)));
  EXPECT_THAT(story.headline, HasSubstr(at(hold.to)));
  expect_story("released_grant");
}

TEST_F(MisleadingRun, ALockWithoutALeaseEndsWithItsConnection) {
  run_as({"pg-session-autoreconnect", "--faults", "default", "--swarm", "--seed", "6"});
  EXPECT_THAT(explanation_of("belief-exclusion"), HasSubstr(at(first(GrantChange::expired).at)));
  std::string text = explanation_of("belief-exclusion");
  for (const StoryStep& step : story.steps) text += "\n" + step.text;
  expect_cli_golden("stories/connection_ended", text);
}

TEST_F(MisleadingRun, ALeaseThatWasOverwrittenHasNotExpired) {
  run_as({"row-look-then-take", "--faults", "default", "--swarm", "--seed", "2"});
  const ServiceEvent end = first(GrantChange::expired);
  EXPECT_THAT(explanation_of("belief-exclusion"), HasSubstr(client_name(outcome.record, end.by)));
  expect_cli_golden("stories/overwritten_lease", explanation_of("belief-exclusion"));
}

/// The situation with this beginning that the sweep reports as not tested; empty if there is none.
std::string not_tested_by(const std::vector<std::string>& sweep, std::string_view beginning) {
  for (const std::string& gap : run_json(sweep).value("not_tested", std::vector<std::string>())) {
    if (gap.starts_with(beginning)) return gap;
  }
  return "";
}

TEST(MisleadingSweep, ReportsNoTakeoverIfWaitersTimeOutBeforeTheLeaseExpires) {
  std::vector<std::string> sweep = {"sweep",      "dynamodb-no-check",
                                    "-w",         "job",
                                    "--faults",   "partition",
                                    "--set",      "work_max=15s",
                                    "--set",      "lease=5s",
                                    "--set",      "every=20s",
                                    "--runs",     "100",
                                    "--no-shrink"};
  const std::string gap = not_tested_by(sweep, "takeover");
  expect_cli_golden("sweep/no_takeover", gap);
  EXPECT_THAT(gap, HasSubstr("patience=15s"));
  sweep.insert(sweep.end(), {"--set", "patience=15s"});
  EXPECT_EQ(not_tested_by(sweep, "takeover"), "");
  EXPECT_EQ(lockstep_with(sweep).code, ExitCode::violation);
}

TEST(MisleadingSweep, ReportsThatShortWorkNeedsNoRenewal) {
  std::vector<std::string> sweep = {"sweep", "redis-watchdog", "--faults", "partition", "--runs",
                                    "20",    "--no-shrink"};
  expect_cli_golden("sweep/no_renewal", not_tested_by(sweep, "lease renewal"));
  sweep.insert(sweep.end(), {"--set", "work_max=30s"});
  EXPECT_EQ(not_tested_by(sweep, "lease renewal"), "");
}

TEST(MisleadingName, ALibraryNameListsItsModels) {
  for (const std::string library : {"shedlock", "redisson", "curator"}) {
    const Ran ran = lockstep_with({"run", library});
    EXPECT_EQ(ran.code, ExitCode::usage);
    expect_cli_golden("run/library_" + library, ran.err);
  }
}

}  // namespace
}  // namespace lockstep
