// The picture of a run: a row for each moment, a lane for each witness, and a sentence that says
// what came of it.
#include "reports/html/picture/picture.hpp"

#include <gmock/gmock.h>

#include <algorithm>

#include "reports/html/picture/remarks.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/text/summary.hpp"
#include "tests/reports/story_fixture.hpp"

namespace lockstep::reports {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

std::vector<std::string> sentences(const Outcome& outcome) {
  const Scene scene = scene_of(outcome);
  std::vector<std::string> all;
  for (const Moment& moment : scene.moments) all.push_back(sentence(outcome, scene, moment));
  return all;
}

std::vector<std::string> remarks_of(const Outcome& outcome) {
  const Scene scene = scene_of(outcome);
  std::vector<std::string> all;
  for (const Moment& moment : scene.moments) {
    for (const Remark& remark : remarks(outcome, scene, moment)) {
      all.push_back(std::string(name_of(remark.severity)) + ": " + remark.text);
    }
  }
  return all;
}

/// Nobody was struck by anything, and all held in turn.
Outcome quiet_outcome() {
  Outcome outcome = story_outcome();
  outcome.record.faults.clear();
  outcome.record.beliefs[0].to = ms(9450);
  for (Verdict& verdict : outcome.verdicts) verdict.status = Status::holds;
  return outcome;
}

TEST(Picture, TellsThePauseTheExpiryAndTheLateWriteInTheirOrder) {
  EXPECT_THAT(
      sentences(story_outcome()),
      ElementsAre(
          "client-1 gets the lock for 10 s with token 7 and reads 41.",
          "client-1 is paused for 12.4 s, right after it checked that the lock is still its own.",
          "The lease of client-1 ends. Paused, it cannot know.",
          "client-2 gets the lock with token 8 and reads 41. client-1 still believes that it has "
          "it.",
          "client-2 writes 42.",
          "client-1 goes on as if no time had passed and writes its old result, 42. It never saw "
          "the "
          "update in between."));
}

TEST(Picture, OnlyHarmIsCalledHarm) {
  EXPECT_THAT(remarks_of(story_outcome()), ElementsAre("doubt: two holders", "harm: update lost"));
  EXPECT_THAT(remarks_of(fenced_outcome()), ElementsAre("doubt: two holders", "fine: refused"));
  EXPECT_THAT(remarks_of(quiet_outcome()), testing::IsEmpty());
}

TEST(Picture, ARefusedWriteStopsAtABarAndChangesNothing) {
  const Outcome fenced = fenced_outcome();
  const std::string page = Picture(fenced).html();
  EXPECT_THAT(page, HasSubstr("arrow late refused"));
  EXPECT_THAT(page, Not(HasSubstr("harm")));
  const Outcome broken = story_outcome();
  EXPECT_THAT(Picture(broken).html(), HasSubstr("arrow late harm"));
}

TEST(Picture, WhoBelievesWhatIsNoLongerSoIsStriped) {
  const Outcome outcome = story_outcome();
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("on c0 mistaken asleep"));
  const Outcome quiet = quiet_outcome();
  EXPECT_THAT(Picture(quiet).html(), Not(HasSubstr("mistaken")));
}

TEST(Picture, NamesAreInTheColourOfTheirLanesAndNeverMarkup) {
  const Outcome outcome = story_outcome();
  EXPECT_EQ(Picture(outcome).named("client-2 <b>"),
            "<span class=\"who c1\">client-2</span> &lt;b&gt;");
  const Outcome hostile = hostile_outcome();
  const std::string page = Picture(hostile).html();
  EXPECT_THAT(page, Not(HasSubstr("<img")));
  EXPECT_THAT(page, Not(HasSubstr("<!--")));
}

TEST(Picture, ANameThatBeginsAnotherOneIsNotTakenForIt) {
  Outcome outcome = story_outcome();
  outcome.record.processes[1] = "client-12";
  EXPECT_EQ(Picture(outcome).named("client-12"), "<span class=\"who c1\">client-12</span>");
}

/// client-2 is paused, and client-1 comes after it.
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

TEST(Picture, EachClientHasItsColourAndItsSideWhoeverComesFirst) {
  for (const Outcome& outcome : {story_outcome(), with_roles_exchanged()}) {
    const Picture picture(outcome);
    EXPECT_EQ(picture.named("client-1"), "<span class=\"who c0\">client-1</span>");
    EXPECT_THAT(picture.html(), HasSubstr("<div style=\"grid-column:1\"><b>client-1</b>"));
  }
}

TEST(Picture, NoArrowComesFromAServiceThatGrantedNothing) {
  Outcome outcome = story_outcome();
  const auto grants = [](const Outcome& told) {
    const std::string page = Picture(told).html();
    std::size_t count = 0;
    for (std::size_t at = 0;
         (at = page.find("class=\"arrow\" style=\"grid-column:2/4\"", at)) != std::string::npos;
         ++at) {
      ++count;
    }
    return count;
  };
  EXPECT_EQ(grants(outcome), 1u);
  outcome.record.service.pop_back();  // the grant of client-2, which believes all the same
  EXPECT_EQ(grants(outcome), 0u);
}

TEST(Picture, WhoIsPausedWhenItsTimeIsUpKeepsItsBoxUntilItGoesOn) {
  Outcome outcome = story_outcome();
  outcome.record.beliefs[0].to = ms(19200);
  outcome.record.beliefs[0].end = BeliefEnd::deadline;
  const Scene scene = scene_of(outcome);
  EXPECT_TRUE(scene.witnesses.client_at(0, ms(19400)).held.empty());
  EXPECT_TRUE(scene.witnesses.client_at(0, ms(19400)).overslept);
  EXPECT_FALSE(scene.witnesses.client_at(0, ms(23000)).overslept);
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("on c0 mistaken asleep"));
}

TEST(Picture, SaysHowManyServersMustAgree) {
  Outcome outcome = story_outcome();
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("lock service</b>knows"));
  for (const char* server : {"redis-2", "redis-3", "redis-4", "redis-5", "sentinel-1"}) {
    outcome.record.nodes.push_back({server, "up", WorldTime()});
  }
  outcome.record.quorum = 3;
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("lock service</b>3 of 5 servers must agree"));
}

TEST(Picture, IsEmptyWhereNobodyEverHeldOrWaited) {
  const Outcome nothing;
  EXPECT_TRUE(Picture(nothing).empty());
}

TEST(Picture, WhoCrashedAndCameBackHasOneLane) {
  Outcome outcome = story_outcome();
  outcome.record.processes.push_back("client-1");  // as another process
  outcome.record.resource.back().process = 2;
  const Scene scene = scene_of(outcome);
  EXPECT_THAT(scene.witnesses.clients(), ElementsAre(0, 1));
}

TEST(Picture, NobodyGettingOnIsToldInTheEnd) {
  Outcome outcome = story_outcome();
  for (Verdict& verdict : outcome.verdicts) {
    const bool stuck = verdict.property == "deadlock-freedom";
    verdict.status = stuck ? Status::violated : Status::holds;
    if (stuck) verdict.at = ms(50000);
  }
  EXPECT_THAT(remarks_of(outcome), testing::Contains("stuck: stuck"));
  EXPECT_THAT(sentences(outcome).back(),
              "Nobody gets the lock any more. It has been so for 35 s when the run ends.");
}

TEST(Picture, AReadIsADashedArrowFromTheData) {
  const Outcome outcome = story_outcome();
  EXPECT_THAT(Picture(outcome).html(), HasSubstr("arrow read left"));
}

TEST(Picture, AVastNameIsCut) {
  Outcome outcome = story_outcome();
  outcome.record.processes[0] = std::string(std::size_t{1} << 20, 'x');
  EXPECT_LT(Picture(outcome).html().size(), std::size_t{1} << 16);
}

/// The master dies and a replica takes over that had never heard of client-1's grant.
Outcome failover_outcome() {
  Outcome outcome = story_outcome();
  outcome.record.service[1].change = GrantChange::forgotten;
  outcome.record.service[2].server = "redis-2";
  outcome.record.faults.clear();
  return outcome;
}

TEST(Picture, AServerThatTakesOverWithoutTheLockIsAStep) {
  EXPECT_THAT(
      sentences(failover_outcome()),
      testing::Contains(
          "redis-2 takes over from redis-1, and does not know that client-1 has the lock."));
  EXPECT_THAT(sentences(story_outcome()), Not(testing::Contains(HasSubstr("takes over"))));
  EXPECT_THAT(upshot(failover_outcome()).text,
              HasSubstr("redis-2 took over from redis-1 and did not know that client-1"));
}

TEST(Picture, ATakeoverStandsWhereTheReplicaWasPromoted) {
  Outcome outcome = failover_outcome();
  outcome.trace.nodes.emplace_back("redis-2");
  outcome.trace.entries.insert(
      std::ranges::find_if(outcome.trace.entries,
                           [](const TraceEntry& entry) { return entry.at > ms(19350); }),
      {ms(19350), TraceKind::receive, 4, 0, 0, 0, 0, "REPLICAOF NO ONE"});
  const Scene scene = scene_of(outcome);
  const auto takeover = std::ranges::find_if(scene.moments, [](const Moment& moment) {
    return moment.steps.front().kind == StepKind::elected;
  });
  ASSERT_NE(takeover, scene.moments.end());
  EXPECT_EQ(takeover->from, ms(19350));
}

TEST(Picture, ARenewalThatMakesALostLockAnewIsAStep) {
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
  EXPECT_THAT(sentences(outcome),
              testing::Contains(HasSubstr("renews its lease, which is over, and so makes the lock "
                                          "anew")));
  EXPECT_THAT(upshot(outcome).text, HasSubstr("its renewal made the lock anew"));
}

TEST(Picture, WhoTakesALockForItsOwnThatItNeverGotIsNotSaidToGetIt) {
  Outcome outcome = story_outcome();
  outcome.record.service.erase(outcome.record.service.begin() + 1, outcome.record.service.end());
  EXPECT_THAT(
      sentences(outcome),
      testing::Contains(HasSubstr(
          "client-2 believes that it has the lock and reads 41. The service has not granted "
          "it.")));
}

TEST(Picture, WhoHearsOfItsGrantTooLateWasGrantedItBefore) {
  Outcome outcome = story_outcome();
  outcome.record.beliefs[0].from = ms(19500);  // its lease had ended at 19.305 s
  const std::vector<std::string> all = sentences(outcome);
  EXPECT_THAT(all, testing::Contains(HasSubstr(
                       "client-1 is granted the lock for 10 s and has not heard of it yet.")));
  EXPECT_THAT(all, testing::Contains(HasSubstr("Its grant is over already.")));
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
  EXPECT_THAT(sentences(outcome),
              testing::Contains("client-3 ends what client-1 and client-2 had been granted."));
}

TEST(Picture, ADelayIsToldByWhatCameLate) {
  Outcome outcome = story_outcome();
  outcome.scenario.faults[0] = {.kind = "delay",
                                .targets = {"client-1", "redis-1"},
                                .when = {},
                                .lasts = 100ms,
                                .amount = 11'000'000'000,
                                .detail = "one-way"};
  outcome.record.faults[0] = {.fault = 0,
                              .kind = "delay",
                              .targets = {"client-1", "redis-1"},
                              .text = "the link from client-1 to redis-1 delayed messages",
                              .from = ms(10102),
                              .to = ms(10202)};
  EXPECT_THAT(sentences(outcome),
              testing::Contains("Messages from client-1 to redis-1 came up to 11 s late."));
}

/// client-1 died with a lock that stays at the service, and client-2 waits to the end.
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
  EXPECT_THAT(sentence(outcome, scene, *due),
              HasSubstr("The lock of client-1 should end now, after 10 s, and does not."));
  EXPECT_THAT(upshot(outcome).text, HasSubstr("client-1 crashed while it had the lock"));
}

TEST(Picture, LeadersThatAreReplacedTooSoonAreWhyALeaseNeverEnds) {
  Outcome outcome = orphan_outcome();
  for (std::int64_t at = 10000; at < 60000; at += 5000) {
    outcome.record.leaders.push_back(
        {.server = "etcd-1", .term = 2, .from = ms(at), .to = ms(at + 5000)});
  }
  EXPECT_THAT(upshot(outcome).text, HasSubstr("none of the service's 10 leaders in a row stays"));
  outcome.record.leaders.back().from = ms(30000);
  EXPECT_THAT(upshot(outcome).text, Not(HasSubstr("leaders")));
}

TEST(Picture, WhoIsKeptOutByItsOwnProcessIsNotSaidToWaitForTheService) {
  Outcome outcome = orphan_outcome();
  outcome.verdicts.back().breach.kind = BreachKind::shut_out;
  Op failed = outcome.record.history[2];
  failed.time = ms(40000);
  failed.type = OpType::fail;
  failed.error = "in this process";
  outcome.record.history.push_back(failed);
  EXPECT_THAT(upshot(outcome).text, HasSubstr("client-2 does not get it"));
  std::erase_if(outcome.trace.entries, [](const TraceEntry& entry) { return entry.node == 3; });
  EXPECT_THAT(upshot(outcome).text, HasSubstr("its own process keeps it out"));
}

TEST(Picture, EveryUpdateThatIsLostIsTold) {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  ResourceEvent late = record.resource.back();
  record.resource.pop_back();
  for (std::int64_t i = 1; i <= 4; ++i) {
    ResourceEvent more = record.resource[2];
    more.at += i * 100ms;
    more.access.section = 3;  // of a hold that the story leaves out
    more.access.value += i;
    more.access.version += static_cast<std::uint64_t>(i);
    more.access.based_on += static_cast<std::uint64_t>(i);
    record.resource.push_back(more);
  }
  late.access.version = 47;
  record.resource.push_back(late);
  const std::vector<std::string> all = sentences(outcome);
  EXPECT_THAT(all, testing::Contains("client-2 makes 2 updates within 100 ms."));
  EXPECT_THAT(all, testing::Contains(HasSubstr("writes 45 and 46")));
}

TEST(Summary, NamesTheWorstThatHappened) {
  const Summary told = upshot(story_outcome());
  EXPECT_EQ(told.severity, Severity::harm);
  EXPECT_EQ(told.title, "Two work on the data at once");
  EXPECT_EQ(told.text,
            "client-1 was paused for 12.4 s and its lease of 10 s ran out, so two work on the data "
            "at once.");
}

TEST(Summary, WhoWasPausedWhileItWaitedAndTookTheLockAllTheSameIsTheCause) {
  Outcome outcome = story_outcome();
  Record& record = outcome.record;
  record.service.erase(record.service.begin(), record.service.begin() + 2);  // client-1 got nothing
  record.history[0].time = ms(1000);
  record.faults[0].from = ms(2000);
  record.faults[0].to = ms(9000);
  EXPECT_THAT(upshot(outcome).text, HasSubstr("client-1 was paused for 7 s while it waited"));
  EXPECT_THAT(sentences(outcome).front(), HasSubstr("client-1 is paused for 7 s"));
}

TEST(Summary, OfASemaphoreItSaysThatTheServiceRanksAndNotThatALeaseIsOver) {
  Outcome outcome = story_outcome();
  outcome.scenario.lock_settings.put("permits", SettingValue(std::int64_t{1}));
  ServiceEvent& end = outcome.record.service[1];
  end.at = outcome.record.service[2].at = ms(12000);
  end.by = outcome.record.service[2].by;
  outcome.record.beliefs[1].from = ms(12001);
  EXPECT_THAT(upshot(outcome).text, HasSubstr("client-2 ranked before client-1"));
  EXPECT_THAT(sentences(outcome),
              testing::Contains(HasSubstr("The service ranks client-2 before client-1, and gives "
                                          "it the permit that client-1 has.")));
}

TEST(Summary, CountsTheUpdatesThatAreLost) {
  Outcome outcome = story_outcome();
  outcome.verdicts[2].property = "no-lost-update";
  const Summary told = upshot(outcome);
  EXPECT_EQ(told.title, "An update is lost");
  EXPECT_THAT(told.text, HasSubstr("ran out, so its late write wiped out the update of client-2."));
}

TEST(Summary, ARunThatItsTokensSavedLooksSaved) {
  const Summary told = upshot(fenced_outcome());
  EXPECT_EQ(told.severity, Severity::fine);
  EXPECT_EQ(told.title, "Saved by the token");
  EXPECT_THAT(tag_of(told), HasSubstr("tag fine"));
}

TEST(Summary, WhatIsNotDecidedIsNoPass) {
  Outcome outcome = quiet_outcome();
  EXPECT_EQ(upshot(outcome).title, "Nothing went wrong");
  outcome.verdicts[3].status = Status::unknown;
  EXPECT_TRUE(upshot(outcome).undecided);
  EXPECT_THAT(tag_of(upshot(outcome)), HasSubstr("tag open"));
}

}  // namespace
}  // namespace lockstep::reports
