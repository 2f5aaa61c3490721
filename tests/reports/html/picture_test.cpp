// Tests the picture of a run and its summary sentence.
#include "reports/html/picture/picture.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "findings/diagnosis/blame.hpp"
#include "reports/html/picture/remarks.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/text/summary.hpp"
#include "tests/reports/extract.hpp"
#include "tests/reports/story_fixture.hpp"
#include "tests/support/golden.hpp"

namespace lockstep::reports {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// Returns the summary, and each moment's sentence with its remarks, for a golden file. Every fault
/// counts as needed.
std::string narration(Outcome outcome) {
  for (const FaultSpan& fault : outcome.record.faults) {
    outcome.counterfactuals.push_back({.change = {},
                                       .prevented = violated_by(outcome),
                                       .left_out = fault_label(outcome, fault),
                                       .left_out_fault = fault.fault});
  }
  const Summary summary = summarize(outcome);
  std::string text = summary.title + "\n" + summary.text + "\n\n";
  const Scene scene = scene_of(outcome);
  for (const Moment& moment : scene.moments) {
    text += sentence(outcome, scene, moment);
    for (const Remark& remark : remarks(outcome, scene, moment)) text += " [" + remark.text + "]";
    text += "\n";
  }
  return text;
}

void expect_narration(const std::string& name, const Outcome& outcome) {
  expect_golden("reports/picture/" + name, narration(outcome));
}

std::vector<Severity> remark_severities(const Outcome& outcome) {
  const Scene scene = scene_of(outcome);
  std::vector<Severity> all;
  for (const Moment& moment : scene.moments) {
    for (const Remark& remark : remarks(outcome, scene, moment)) all.push_back(remark.severity);
  }
  return all;
}

/// Returns the CSS classes of the picture's ribbons and arrows, one entry for each class.
std::set<std::string> shape_classes(const Outcome& outcome) {
  std::set<std::string> classes;
  for (const std::string& list : all_between(Picture(outcome).html(), "<i class=\"", "\"")) {
    for (const std::string& name : all_between(" " + list, " ", " ")) classes.insert(name);
  }
  return classes;
}

std::size_t failover_count(const Outcome& outcome) {
  std::size_t count = 0;
  for (const Moment& moment : scene_of(outcome).moments) {
    count += moment.steps.front().kind == StepKind::elected;
  }
  return count;
}

/// A run without faults in which the clients hold the lock in turn.
Outcome passing_outcome() {
  Outcome outcome = story_outcome();
  outcome.record.faults.clear();
  outcome.record.beliefs[0].to = ms(9450);
  for (Verdict& verdict : outcome.verdicts) verdict.status = Status::holds;
  return outcome;
}

TEST(Picture, ShowsThePauseTheExpiryAndTheStaleWriteInOrder) {
  expect_narration("pause", story_outcome());
}

TEST(Picture, OnlyDataDamageHasTheHighestSeverity) {
  EXPECT_THAT(remark_severities(story_outcome()), ElementsAre(Severity::warning, Severity::harm));
  EXPECT_THAT(remark_severities(fenced_outcome()), ElementsAre(Severity::warning, Severity::fine));
  EXPECT_THAT(remark_severities(passing_outcome()), testing::IsEmpty());
}

TEST(Picture, RemarksOnAStaleWriteByItsFlagAndNotByItsText) {
  Outcome outcome = story_outcome();
  outcome.record.resource.back().access.based_on = 42;  // stale, but it loses no update
  outcome.verdicts[2].status = Status::holds;
  const Scene scene = scene_of(outcome);
  Moment last = scene.moments.back();
  ASSERT_EQ(last.steps.back().flag, StepFlag::stale_write);
  last.steps.back().mark = "reworded";
  EXPECT_EQ(remarks(outcome, scene, last).size(), 1u);
  last.steps.back().flag = StepFlag::none;
  EXPECT_EQ(remarks(outcome, scene, last).size(), 0u);
}

TEST(Picture, ARefusedWriteStopsAtABarAndChangesNothing) {
  const Outcome fenced = fenced_outcome();
  const std::string page = Picture(fenced).html();
  EXPECT_THAT(page, HasSubstr("arrow late refused"));
  EXPECT_THAT(all_between(page, "<li class=\"row", "\""),
              testing::Each(testing::AnyOf("", " head")));
  EXPECT_THAT(all_between(page, "class=\"tag ", "\""), ElementsAre("doubt", "fine"));
  EXPECT_THAT(all_between(page, "class=\"value", "\""),
              testing::Each(testing::AnyOf("", " c1", " fault")));
  const Outcome broken = story_outcome();
  EXPECT_THAT(Picture(broken).html(), HasSubstr("arrow late harm"));
}

TEST(Picture, AStaleHolderIsStriped) {
  const Outcome outcome = story_outcome();
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("on c0 mistaken asleep"));
  EXPECT_THAT(shape_classes(passing_outcome()),
              testing::IsSubsetOf({"", "arrow", "asleep", "begins", "c0", "c1", "ends", "free",
                                   "left", "on", "read"}));
}

TEST(Picture, ColorsClientNamesAndEscapesOtherText) {
  const Outcome outcome = story_outcome();
  EXPECT_EQ(Picture(outcome).named("client-2 <b>"),
            "<span class=\"who c1\">client-2</span> &lt;b&gt;");
}

TEST(Picture, PrefersTheLongestMatchingName) {
  Outcome outcome = story_outcome();
  outcome.record.processes[1] = "client-12";
  EXPECT_EQ(Picture(outcome).named("client-12"), "<span class=\"who c1\">client-12</span>");
}

TEST(Picture, DoesNotColorANameInsideALongerOne) {
  const Outcome outcome = story_outcome();
  EXPECT_EQ(Picture(outcome).named("client-12, my-client-1 and client-1's"),
            "client-12, my-client-1 and <span class=\"who c0\">client-1</span>'s");
}

TEST(Picture, LabelsAPauseOnce) {
  const Outcome outcome = story_outcome();
  EXPECT_THAT(all_between(Picture(outcome).html(), "<span>", "</span>"),
              testing::Contains("paused").Times(1));
}

/// client-2 is paused, and client-1 acquires the lock after it.
Outcome with_roles_exchanged() {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  const auto other = [](std::int64_t process) { return process < 0 ? process : 1 - process; };
  for (Belief& belief : record.beliefs) belief.process = other(belief.process);
  for (ResourceEvent& event : record.resource) event.process = other(event.process);
  for (Op& op : record.history) op.process = other(op.process);
  for (ServiceEvent& event : record.service) {
    event.holder = other(event.holder);
    event.by = other(event.by);
  }
  return outcome;
}

TEST(Picture, ColorsAndLanesDoNotDependOnAcquisitionOrder) {
  for (const Outcome& outcome : {story_outcome(), with_roles_exchanged()}) {
    const Picture picture(outcome);
    EXPECT_EQ(picture.named("client-1"), "<span class=\"who c0\">client-1</span>");
    EXPECT_THAT(picture.html(), HasSubstr("<div style=\"grid-column:1\"><b>client-1</b>"));
  }
}

TEST(Picture, NoArrowComesFromAServiceThatGrantedNothing) {
  Outcome outcome = story_outcome();
  const auto grants = [](const Outcome& result) {
    const std::string page = Picture(result).html();
    std::size_t count = 0;
    for (std::size_t at = 0;
         (at = page.find("class=\"arrow\" style=\"grid-column:2/4\"", at)) != std::string::npos;
         ++at) {
      ++count;
    }
    return count;
  };
  EXPECT_EQ(grants(outcome), 1u);
  outcome.record.service.pop_back();  // client-2's grant; its belief remains
  EXPECT_EQ(grants(outcome), 0u);
}

TEST(Picture, AClientPausedPastItsDeadlineKeepsItsRibbonUntilItResumes) {
  Outcome outcome = story_outcome();
  outcome.record.beliefs[0].to = ms(19200);
  outcome.record.beliefs[0].end = BeliefEnd::deadline;
  const Scene scene = scene_of(outcome);
  EXPECT_TRUE(scene.participants.client_at(0, ms(19400)).held.empty());
  EXPECT_TRUE(scene.participants.client_at(0, ms(19400)).expired_in_pause);
  EXPECT_FALSE(scene.participants.client_at(0, ms(23000)).expired_in_pause);
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("on c0 mistaken asleep"));
}

TEST(Picture, SaysHowManyServersMustAgree) {
  Outcome outcome = story_outcome();
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("lock service</b>server state"));
  for (const char* server : {"redis-2", "redis-3", "redis-4", "redis-5", "sentinel-1"}) {
    outcome.record.nodes.push_back({server, "up", WorldTime()});
  }
  outcome.record.quorum = 3;
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("lock service</b>3 of 5 servers must agree"));
}

TEST(Picture, IsEmptyIfNoClientHeldOrWaited) {
  const Outcome nothing;
  EXPECT_TRUE(Picture(nothing).empty());
}

TEST(Picture, ARestartedClientHasOneLane) {
  Outcome outcome = story_outcome();
  outcome.record.processes.push_back("client-1");  // as another process
  outcome.record.resource.back().process = 2;
  const Scene scene = scene_of(outcome);
  EXPECT_THAT(scene.participants.clients(), ElementsAre(0, 1));
}

TEST(Picture, ADeadlockIsTheLastStep) {
  Outcome outcome = story_outcome();
  for (Verdict& verdict : outcome.verdicts) {
    const bool stuck = verdict.property == "deadlock-freedom";
    verdict.status = stuck ? Status::violated : Status::holds;
    if (stuck) verdict.at = ms(50000);
  }
  EXPECT_THAT(remark_severities(outcome), testing::Contains(Severity::stuck));
  expect_narration("deadlock", outcome);
}

TEST(Picture, AReadIsADashedArrowFromTheData) {
  const Outcome outcome = story_outcome();
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("arrow read left"));
}

TEST(Picture, TruncatesAHugeName) {
  Outcome outcome = story_outcome();
  outcome.record.processes[0] = std::string(std::size_t{1} << 20, 'x');
  EXPECT_LT(Picture(outcome).html().size(), std::size_t{1} << 16);
}

/// The master crashes, and a replica without client-1's grant is promoted.
Outcome failover_outcome() {
  Outcome outcome = story_outcome();
  outcome.record.service[1].change = GrantChange::forgotten;
  outcome.record.service[2].server = "redis-2";
  outcome.record.faults.clear();
  return outcome;
}

TEST(Picture, AFailoverThatLosesTheLockIsAStep) {
  EXPECT_EQ(failover_count(failover_outcome()), 1u);
  EXPECT_EQ(failover_count(story_outcome()), 0u);
  expect_narration("failover", failover_outcome());
}

TEST(Picture, AFailoverHasTheTimeOfThePromotion) {
  Outcome outcome = failover_outcome();
  outcome.trace.nodes.emplace_back("redis-2");
  outcome.trace.entries.insert(
      std::ranges::find_if(outcome.trace.entries,
                           [](const TraceEntry& entry) { return entry.at > ms(19350); }),
      {ms(19350), TraceKind::receive, 4, 0, 0, 0, 0, "promote", {Gist::Kind::promotes}});
  const Scene scene = scene_of(outcome);
  const auto takeover = std::ranges::find_if(scene.moments, [](const Moment& moment) {
    return moment.steps.front().kind == StepKind::elected;
  });
  ASSERT_NE(takeover, scene.moments.end());
  EXPECT_EQ(takeover->from, ms(19350));
}

TEST(Picture, ARenewalThatRecreatesALostLockIsAStep) {
  Outcome outcome = story_outcome();
  outcome.record.service.push_back({.at = ms(19700),
                                    .server = "redis-1",
                                    .lock = "lock-1",
                                    .change = GrantChange::released,
                                    .owner = "b2",
                                    .holder = 1,
                                    .by = 1});
  outcome.record.service.push_back({.at = ms(22502),
                                    .server = "redis-1",
                                    .lock = "lock-1",
                                    .change = GrantChange::granted,
                                    .owner = "a1",
                                    .holder = 0,
                                    .by = 0});
  outcome.record.beliefs[1].to = ms(19700);
  expect_narration("renewal_recreates_lock", outcome);
}

TEST(Picture, ABeliefWithoutAGrantIsNotShownAsAnAcquisition) {
  Outcome outcome = story_outcome();
  outcome.record.service.erase(outcome.record.service.begin() + 1, outcome.record.service.end());
  expect_narration("never_granted", outcome);
}

TEST(Picture, ShowsAGrantWhoseReplyArrivedAfterTheExpiry) {
  Outcome outcome = story_outcome();
  outcome.record.beliefs[0].from = ms(19500);  // its lease had ended at 19.305 s
  expect_narration("late_grant_reply", outcome);
}

TEST(Picture, OneCommandThatEndsManyGrantsIsOneStep) {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  record.processes.emplace_back("client-3");
  const ServiceEvent second = record.service[2];
  record.service = {record.service[0], second};
  for (const std::size_t ended : {0u, 1u}) {
    ServiceEvent end = record.service[ended];
    end.at = ms(20000);
    end.change = GrantChange::released;
    end.by = 2;
    record.service.push_back(end);
  }
  expect_narration("mass_revocation", outcome);
}

TEST(Picture, DescribesADelayByTheDelayedMessages) {
  Outcome outcome = story_outcome();
  outcome.scenario.faults[0] = {.kind = "message-delay",
                                .targets = {"client-1", "redis-1"},
                                .when = {},
                                .lasts = 100ms,
                                .amount = 11'000'000'000,
                                .detail = "one-way"};
  outcome.record.faults[0] = {.fault = 0,
                              .kind = "message-delay",
                              .targets = {"client-1", "redis-1"},
                              .text = "the link from client-1 to redis-1 delayed messages",
                              .from = ms(10102),
                              .to = ms(10202)};
  expect_narration("message-delay", outcome);
}

/// client-1 crashes, its grant never expires, and client-2 waits until the run ends.
Outcome orphan_outcome() {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  record.service.resize(1);
  record.beliefs.resize(1);
  record.beliefs[0].to = ms(10102);
  record.beliefs[0].end = BeliefEnd::crashed;
  record.resource.resize(1);
  record.faults[0].kind = "crash";
  record.faults[0].text = "client-1 crashed";
  record.nodes[4].state = "process dead";
  record.history.resize(3);
  for (Verdict& verdict : outcome.verdicts) verdict.status = Status::holds;
  outcome.verdicts.back() = {.property = "deadlock-freedom",
                             .status = Status::violated,
                             .explanation = "nobody acquired lock-1",
                             .witness = {{.at = ms(9305),
                                          .who = "redis-1",
                                          .text = "grants lock-1 to client-1",
                                          .source = {Source::Of::service, 0}},
                                         {.at = ms(9500),
                                          .who = "client-2",
                                          .text = "asks for lock-1",
                                          .op = 2,
                                          .source = {Source::Of::op, 2}}},
                             .at = ms(60000),
                             .breach = {.kind = BreachKind::orphan_grant}};
  return outcome;
}

TEST(Picture, ALeaseThatShouldHaveEndedIsAStepAtItsTime) {
  const Outcome outcome = orphan_outcome();
  const Scene scene = scene_of(outcome);
  const auto due = std::ranges::find(scene.moments, ms(19305), &Moment::from);
  ASSERT_NE(due, scene.moments.end());
  EXPECT_EQ(due->steps.front().flag, StepFlag::overdue);
  expect_narration("overdue_lease", outcome);
}

TEST(Picture, FrequentLeaderChangesExplainALeaseThatNeverExpires) {
  Outcome outcome = orphan_outcome();
  for (std::int64_t at = 10000; at < 60000; at += 5000) {
    outcome.record.leaders.push_back(
        {.server = "etcd-1", .term = 2, .from = ms(at), .to = ms(at + 5000)});
  }
  expect_narration("leader_changes", outcome);
  outcome.record.leaders.back().from = ms(30000);
  EXPECT_EQ(narration(outcome), narration(orphan_outcome()));
}

TEST(Picture, DistinguishesALocalRejectionFromOneByTheService) {
  Outcome outcome = orphan_outcome();
  outcome.verdicts.back().breach.kind = BreachKind::shut_out;
  Op failed = outcome.record.history[2];
  failed.time = ms(40000);
  failed.type = OpType::fail;
  failed.error = "in this process";
  outcome.record.history.push_back(failed);
  expect_narration("shut_out", outcome);
  std::erase_if(outcome.trace.entries, [](const TraceEntry& entry) { return entry.node == 3; });
  expect_narration("shut_out_by_own_process", outcome);
}

TEST(Picture, ShowsEveryLostUpdate) {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  ResourceEvent late = record.resource.back();
  record.resource.pop_back();
  for (std::int64_t i = 1; i <= 4; ++i) {
    ResourceEvent more = record.resource[2];
    more.at += i * 100ms;
    more.access.section = 3;  // a hold that the story omits
    more.access.value += i;
    more.access.version += static_cast<std::uint64_t>(i);
    more.access.based_on += static_cast<std::uint64_t>(i);
    record.resource.push_back(more);
  }
  late.access.version = 47;
  record.resource.push_back(late);
  expect_narration("many_lost_updates", outcome);
}

TEST(Summary, HasTheSeverityOfTheWorstViolation) {
  EXPECT_EQ(summarize(story_outcome()).severity, Severity::harm);
}

TEST(Summary, NamesAPauseDuringTheWaitAsTheCause) {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  record.service.erase(record.service.begin(), record.service.begin() + 2);  // client-1 got nothing
  record.history[0].time = ms(1000);
  record.faults[0].from = ms(2000);
  record.faults[0].to = ms(9000);
  expect_narration("pause_while_waiting", outcome);
}

TEST(Summary, ExplainsASemaphoreEvictionByRankAndNotByExpiry) {
  Outcome outcome = story_outcome();
  outcome.record.claims.semaphore = true;
  ServiceEvent& end = outcome.record.service[1];
  end.at = outcome.record.service[2].at = ms(12000);
  end.by = outcome.record.service[2].by;
  outcome.record.beliefs[1].from = ms(12001);
  expect_narration("semaphore_rank", outcome);
}

TEST(Summary, CountsTheUpdatesThatAreLost) {
  Outcome outcome = story_outcome();
  outcome.verdicts[2].property = "no-lost-update";
  expect_narration("lost_update", outcome);
}

TEST(Summary, ARunProtectedByFencingTokensIsFine) {
  const Summary result = summarize(fenced_outcome());
  EXPECT_EQ(result.severity, Severity::fine);
  expect_narration("fenced", fenced_outcome());
  EXPECT_THAT(summary_badge(result), HasSubstr("tag fine"));
}

TEST(Summary, AnInconclusiveRunIsNotAPass) {
  Outcome outcome = passing_outcome();
  EXPECT_EQ(summarize(outcome).severity, Severity::fine);
  EXPECT_FALSE(summarize(outcome).undecided);
  expect_narration("passing", outcome);
  outcome.verdicts[3].status = Status::unknown;
  EXPECT_TRUE(summarize(outcome).undecided);
  EXPECT_THAT(summary_badge(summarize(outcome)), HasSubstr("tag open"));
}

}  // namespace
}  // namespace lockstep::reports
