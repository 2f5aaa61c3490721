// Pages that verbs write, for readers who know no codes.
#include <gmock/gmock.h>

#include "harness/matrix/matrix.hpp"
#include "reports/html/matrix_page.hpp"
#include "tests/cli/driver.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::Not;

class Pages : public ScratchFolder {
 protected:
  std::string page_of(const std::string& saved) {
    lockstep_with({"run", saved, "-q", "-o", path(saved)});
    return content(path(saved + "/timeline.html"));
  }
};

TEST_F(Pages, MoneyIsToldAsBookingsAndSavedByWhatSavedIt) {
  const std::string page = page_of("money-vanishes-politely");
  for (const char* told :
       {"takes 45 out of account-1", "notes a transfer in the journal", "Saved by the journal"}) {
    EXPECT_THAT(page, HasSubstr(told));
  }
}

TEST_F(Pages, AFaultThatMetNoHolderIsToldAllTheSame) {
  EXPECT_THAT(page_of("fair-semaphore-in-two-trips-fixed"), HasSubstr("is paused for"));
}

TEST_F(Pages, ALockWithoutALeaseIsNotSaidToHaveOne) {
  EXPECT_THAT(page_of("failed-release"), HasSubstr("client-2</span> gets the lock.</p>"));
}

TEST_F(Pages, WhoGivesUpWaitingForWhatItWasGrantedIsToldSo) {
  EXPECT_THAT(page_of("cleanup-swallowed"),
              HasSubstr("gives up waiting. What it was granted stays"));
  EXPECT_THAT(page_of("immortal-lock"),
              HasSubstr("gave up waiting for a lock that it had just been"));
}

TEST_F(Pages, TheCommandByWhichAHolderEndedItsOwnLockIsNamed) {
  EXPECT_THAT(page_of("unlock-of-the-next-incarnation"),
              HasSubstr("arrived late and released its new lock"));
  EXPECT_THAT(page_of("one-getlock-at-a-time"), HasSubstr("had deleted the lock by “GET_LOCK"));
}

TEST_F(Pages, TwoLeadersAreCalledTwoLeaders) {
  const std::string page = page_of("cleanup-eats-the-quorum");
  EXPECT_THAT(page, HasSubstr("both raft-1 and raft-2 led"));
  EXPECT_THAT(page, HasSubstr("while raft-1 goes on leading"));
}

TEST_F(Pages, ALeaseThatIsOnlyAskedForIsNotSaidToBeGranted) {
  const std::string page = page_of("stale-lease-time");
  EXPECT_THAT(page, HasSubstr("is granted the lock (asked for: 2 s)"));
  EXPECT_THAT(page, HasSubstr("<span>overdue</span>"));
}

TEST_F(Pages, AnUpdateThatWasDoomedBeforeAReleaseIsNotBlamedOnIt) {
  EXPECT_THAT(page_of("somebody-elses-del"), HasSubstr("Both were inside by then"));
  EXPECT_THAT(page_of("get-then-del"), Not(HasSubstr("Both were inside by then")));
}

TEST_F(Pages, AReadBehindAWriteIsNotToldBeforeIt) {
  EXPECT_THAT(page_of("elected-with-a-dead-lease"), Not(HasSubstr("reads 7 and writes 7")));
}

TEST_F(Pages, EverybodyWhoseCrashTookAPermitIsNamed) {
  EXPECT_THAT(page_of("semaphore-leak"), HasSubstr("crashed, each with a permit"));
  EXPECT_THAT(page_of("negative-permits"),
              HasSubstr("client-2</span> crashed in the middle of asking"));
}

TEST_F(Pages, ALateAnswerToARenewalIsNotTakenForOneToTheAcquire) {
  EXPECT_THAT(page_of("extend-never-checked-time"),
              HasSubstr("is renewed only when that was over"));
  EXPECT_THAT(page_of("redlock-returns-an-expired-lock"),
              HasSubstr("heard of its lock only after"));
}

TEST_F(Pages, AGrantThatOutlivesARestartIsNotDrawnAsLost) {
  const std::string page = page_of("failed-release");
  EXPECT_THAT(page.substr(page.find("</style>")), Not(HasSubstr(" mistaken")));
}

TEST_F(Pages, WhoOvertakesIsSeenToAskLater) {
  EXPECT_THAT(page_of("fair-lock-purged-queue"), HasSubstr("client-2</span> asks for it, too"));
}

TEST_F(Pages, OfTwoClientsWithOneSessionTheOneThatJoinedTheLineHasTheLock) {
  EXPECT_THAT(page_of("resigned-for-its-successor"), HasSubstr("client-1 released the lock of"));
  const Ran mended = lockstep_with({"run", "resigned-for-its-successor-fixed"});
  EXPECT_THAT(mended.out, Not(HasSubstr("FAIL")));
}

TEST_F(Pages, AFaultOfAServerIsDrawnOnTheLaneOfTheService) {
  EXPECT_THAT(page_of("lease-by-wall-clock"),
              HasSubstr("blow\" style=\"grid-column:2\">clock</b>"));
}

TEST_F(Pages, AHolderThatWaitsShowsWhatItWants) {
  EXPECT_THAT(page_of("deadly-embrace"), HasSubstr("wants lock-2</span>"));
}

TEST_F(Pages, AnEnvelopeSaysWhereTheLockIsSafe) {
  const Ran ran =
      lockstep_with({"envelope", "redis-setpx", "-d", "20s", "--x", "pause=0..8s", "--y",
                     "lease=1s..12s", "--columns", "4", "--seeds", "3", "-o", path("line")});
  ASSERT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(content(path("line/envelope.html")),
              HasSubstr("<p class=\"lead\">Safe where the lease is longer than the pause, by "));
}

TEST_F(Pages, AnEnvelopeSaysNothingOfEverywhereWhilePointsAreUndecided) {
  for (const std::string cut : {"--duration=1ms", "--max-events=100"}) {
    const Ran ran =
        lockstep_with({"envelope", "redis-setpx", "--x", "pause=0..20s", "--y", "lease=1s..30s",
                       "--columns", "5", "--seeds", "3", cut, "-o", path("open")});
    EXPECT_EQ(ran.code, ExitCode::undecided) << cut;
    EXPECT_THAT(content(path("open/envelope.html")),
                HasSubstr("<p class=\"lead\">Not decided everywhere."));
  }
}

TEST_F(Pages, ASavedScenarioIsToldWithItsSourceItsQuestionAndItsFix) {
  const Ran ran = lockstep_with(
      {"run", "write-after-pause", "--expect", "violation", "-q", "-o", path("saved")});
  ASSERT_EQ(ran.code, ExitCode::met) << ran.err;
  const std::string page = content(path("saved/timeline.html"));
  for (const char* told : {"The write after the pause</b>", "After Kleppmann",
                           "The bug:</b> The data accepts", "Why does that not help?",
                           "With a fencing token", "2 updates are lost", "Saved by the token"}) {
    EXPECT_THAT(page, HasSubstr(told));
  }
}

TEST_F(Pages, AllLessonsAreASiteWhoseLinksLeadSomewhere) {
  const Ran ran = lockstep_with({"lesson", "--all", "-o", path("site")});
  ASSERT_EQ(ran.code, ExitCode::met) << ran.err;
  const std::string index = content(path("site/index.html"));
  for (const std::string name : {"the-herd", "the-pause-and-the-late-write"}) {
    EXPECT_THAT(index, HasSubstr("href=\"" + name + "/index.html\""));
    const std::string page = content(path("site/" + name + "/index.html"));
    EXPECT_THAT(page, HasSubstr("href=\"../index.html\""));
    EXPECT_THAT(page, HasSubstr("class=\"picture\""));
    EXPECT_NE(content(path("site/" + name + "/broken.html")), "");
  }
  EXPECT_EQ(lockstep_with({"lesson", "--all", "-o", path("site")}).code, ExitCode::met)
      << "it can be written again";
  EXPECT_EQ(lockstep_with({"lesson", "the-herd", "--all"}).code, ExitCode::usage);
}

TEST(MatrixColumns, AreHeadedByWordsAndNotByWhatExplainsThem) {
  reports::MatrixPage page;
  for (const MatrixColumn& column : matrix_columns()) {
    page.columns.push_back({column.code, column.summary});
  }
  const std::string html = reports::matrix_page(page);
  for (const MatrixColumn& column : matrix_columns()) {
    EXPECT_THAT(html, Not(HasSubstr("<span>" + column.summary + "</span>"))) << column.code;
  }
}

TEST_F(Pages, ACellOfTheMatrixIsAsGraveAsItsPage) {
  lockstep_with({"matrix", "--locks", "sem-zset-lua", "--faults", "J+", "-o", path("matrix")});
  ASSERT_THAT(content(path("matrix/cell.sem-zset-lua.J+.html")), HasSubstr("class=\"tag harm\""));
  EXPECT_THAT(content(path("matrix/index.html")), HasSubstr("J+.html\"><i class=\"cell harm\">"));
}

TEST_F(Pages, TheMeasuredMatrixGivesEachLockItsDue) {
  const Ran ran = lockstep_with({"matrix", "--locks", "redis-setpx,zk-seq,consul-lock", "--faults",
                                 "G,RP2", "--runs", "4", "-o", path("matrix")});
  EXPECT_THAT(
      content(path("matrix/index.html")),
      HasSubstr("Of 3 locks, 1 let two in and left it to tokens to stop the late one, 1 let two in "
                "with nothing shown to stop the late one and 1 had too few tests to say."));
  EXPECT_THAT(ran.out, HasSubstr("  G     client pause longer than the lease\n"));
  EXPECT_THAT(ran.out, HasSubstr("  ok    no update is lost\n"));
  EXPECT_THAT(ran.out, Not(HasSubstr("nobody gets"))) << "only what the table shows is explained";
}

TEST_F(Pages, ASavedScenarioHasOneStoryWhetherItIsRunOrExplained) {
  const std::string name = "money-vanishes-politely";
  for (const Ran& ran :
       {lockstep_with({"run", name, "-o", path("out")}), lockstep_with({"explain", name}),
        lockstep_with({"explain", path("out")})}) {
    for (const char* told : {"  why  A section was cut", "\n  bug  ", "\n  fix  "}) {
      EXPECT_THAT(ran.out, HasSubstr(told));
    }
  }
}

TEST_F(Pages, WhoLostOneLockWhileItWaitedForAnotherIsNotSaidToHaveWorked) {
  const Ran ran = lockstep_with({"run", "two-locks-with-leases", "-o", path("out")});
  EXPECT_THAT(ran.out, HasSubstr("was still waiting for lock-"));
  EXPECT_THAT(content(path("out/timeline.html")), HasSubstr(" waited for lock-"));
  EXPECT_THAT(content(path("out/timeline.html")), HasSubstr("wants lock-1</span>"));
}

}  // namespace
}  // namespace lockstep
