// The HTML pages that commands write. Golden files hold the wording of each saved scenario's story.
#include <gmock/gmock.h>

#include "formats/scenario/lesson.hpp"
#include "harness/matrix/matrix.hpp"
#include "reports/html/html.hpp"
#include "reports/html/matrix_page.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

class Pages : public ScratchFolder {
 protected:
  std::string page_of(const std::string& saved) {
    lockstep_with({"run", saved, "-q", "-o", path(saved)});
    return content(path(saved + "/timeline.html"));
  }
  /// Compares the page's headline and its first section, the story, with a golden file.
  void expect_story_of(const std::string& saved) {
    const std::string story = substrings_between(page_of(saved), "<header>", "</section>").at(0);
    expect_cli_golden("pages/" + saved, visible_text(story));
  }
};

TEST_F(Pages, ShowTransfersAsBookingsAndNameWhatProtectedThem) {
  expect_story_of("money-vanishes-politely");
}

TEST_F(Pages, ShowAFaultThatAffectedNoHolder) {
  expect_story_of("fair-semaphore-in-two-trips-fixed");
}

TEST_F(Pages, ALockWithoutALeaseIsNotSaidToHaveOne) {
  expect_story_of("failed-release");
}

TEST_F(Pages, ShowAClientThatTimesOutAfterItsGrant) {
  expect_story_of("cleanup-swallowed");
  expect_story_of("immortal-lock");
}

TEST_F(Pages, TheCommandByWhichAHolderEndedItsOwnLockIsNamed) {
  expect_story_of("unlock-of-the-next-incarnation");
  expect_story_of("one-getlock-at-a-time");
}

TEST_F(Pages, TwoLeadersAreCalledTwoLeaders) {
  expect_story_of("cleanup-eats-the-quorum");
}

TEST_F(Pages, ALeaseThatIsOnlyAskedForIsNotSaidToBeGranted) {
  expect_story_of("stale-lease-time");
}

TEST_F(Pages, DoNotBlameAReleaseForAnUpdateThatWasAlreadyLost) {
  expect_story_of("somebody-elses-del");
  expect_story_of("get-then-del");
}

TEST_F(Pages, ShowAWriteBeforeALaterRead) {
  expect_story_of("elected-with-a-dead-lease");
}

TEST_F(Pages, NameEachClientWhoseCrashLeakedAPermit) {
  expect_story_of("semaphore-leak");
  expect_story_of("negative-permits");
}

TEST_F(Pages, DistinguishLateRepliesToRenewAndToAcquire) {
  expect_story_of("extend-never-checked-time");
  expect_story_of("redlock-returns-an-expired-lock");
}

TEST_F(Pages, AGrantThatOutlivesARestartIsNotDrawnAsLost) {
  const auto bar_classes = substrings_between(page_of("failed-release"), "<i class=\"on ", "\"");
  ASSERT_GT(bar_classes.size(), 0U);
  EXPECT_THAT(bar_classes, testing::Each(testing::MatchesRegex("c[0-9]+( begins)?( ends)?")));
}

TEST_F(Pages, ShowThatAnOvertakingClientAskedLater) {
  expect_story_of("fair-lock-purged-queue");
}

TEST_F(Pages, AttributeASharedSessionsLockToTheClientThatQueued) {
  expect_story_of("resigned-for-its-successor");
  const nlohmann::json fixed = run_json({"run", "resigned-for-its-successor-fixed"});
  EXPECT_THAT(field_of_each(fixed.at("verdicts"), "result"),
              testing::Each(testing::AnyOf("pass", "metric", "not-tested")));
}

TEST_F(Pages, AFaultOfAServerIsDrawnOnTheLaneOfTheService) {
  EXPECT_THAT(page_of("lease-by-wall-clock"),
              HasSubstr("fault\" style=\"grid-column:2\">clock</b>"));
}

TEST_F(Pages, AHolderThatWaitsShowsWhatItWants) {
  expect_story_of("deadly-embrace");
}

std::string lead_in(const std::string& page) {
  return substrings_between(page, "<p class=\"lead\">", "</p>").at(0);
}

TEST_F(Pages, AnEnvelopeSaysWhereTheLockIsSafe) {
  const Ran ran =
      lockstep_with({"envelope", "redis-setpx", "-d", "20s", "--x", "pause=0..8s", "--y",
                     "lease=1s..12s", "--columns", "4", "--runs", "3", "-o", path("line")});
  ASSERT_EQ(ran.code, ExitCode::met) << ran.err;
  expect_cli_golden("envelope/safe_range", lead_in(content(path("line/envelope.html"))));
}

TEST_F(Pages, AnEnvelopeStatesNoGeneralRuleIfPointsAreUndecided) {
  for (const std::string cut : {"--duration=1ms", "--max-events=100"}) {
    const Ran ran =
        lockstep_with({"envelope", "redis-setpx", "--x", "pause=0..20s", "--y", "lease=1s..30s",
                       "--columns", "5", "--runs", "3", cut, "-o", path("open")});
    EXPECT_EQ(ran.code, ExitCode::undecided) << cut;
    expect_cli_golden("envelope/undecided" + cut.substr(1, cut.find('=') - 1),
                      lead_in(content(path("open/envelope.html"))));
  }
}

TEST_F(Pages, ASavedScenarioShowsItsSourceQuestionAndFix) {
  expect_story_of("write-after-pause");
  const Lesson& lesson = *std::ranges::find(all_lessons(), "write-after-pause", &Lesson::scenario);
  EXPECT_THAT(content(path("write-after-pause/timeline.html")),
              HasSubstr(reports::escaped(lesson.question)));
}

TEST_F(Pages, SLOW_TheLessonSiteHasWorkingLinks) {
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

TEST(MatrixColumns, HaveShortHeadingsInsteadOfTheirDescriptions) {
  reports::MatrixPage page;
  for (const MatrixColumn& column : matrix_columns()) {
    page.columns.push_back({column.name, column.summary});
  }
  page.rows.resize(5);  // with fewer locks, the faults are rows
  std::vector<std::string> headings =
      substrings_between(reports::matrix_page(page), "<th scope=\"col\" ", "</th>");
  for (std::string& heading : headings) heading = visible_text(heading.insert(0, "<th "));
  expect_cli_golden("matrix/headings", joined_by(headings, "\n"));
}

TEST_F(Pages, AMatrixCellHasTheSeverityOfItsPage) {
  lockstep_with({"matrix", "--locks", "sem-zset-lua", "--faults", "server-clock-forward", "-o",
                 path("matrix")});
  ASSERT_THAT(content(path("matrix/cell.sem-zset-lua.server-clock-forward.html")),
              HasSubstr("class=\"tag harm\""));
  EXPECT_THAT(content(path("matrix/index.html")),
              HasSubstr("server-clock-forward.html\"><i class=\"cell harm\">"));
}

TEST_F(Pages, TheMatrixSummarizesItsLocksAndExplainsOnlyTheWordsItShows) {
  const Ran ran = lockstep_with({"matrix", "--locks", "redis-setpx,zk-seq,consul-lock", "--faults",
                                 "pause,fence-all", "--runs", "4", "-o", path("matrix")});
  expect_cli_golden("matrix/lead", lead_in(content(path("matrix/index.html"))));
  expect_cli_golden("matrix/legend", ran.out.substr(0, ran.out.rfind("\n\n")));
}

TEST_F(Pages, ASavedScenarioHasOneStoryWhetherItIsRunOrReplayed) {
  const std::string name = "money-vanishes-politely";
  const auto cause_in = [](const Ran& ran) {
    return substrings_between(ran.out, "\nCause  ", "\nFix  ").at(0);
  };
  const std::string cause = cause_in(lockstep_with({"run", name, "-o", path("out")}));
  EXPECT_THAT(cause, HasSubstr("client-1"));
  EXPECT_EQ(cause_in(lockstep_with({"replay", name})), cause);
  EXPECT_EQ(cause_in(lockstep_with({"replay", path("out")})), cause);
}

TEST_F(Pages, ShowThatAClientLostOneLockWhileWaitingForAnother) {
  const Ran ran = lockstep_with({"run", "two-locks-with-leases", "-o", path("out")});
  EXPECT_THAT(ran.out, HasSubstr(" waited for lock-"));
  EXPECT_THAT(content(path("out/timeline.html")), HasSubstr(" waited for lock-"));
  EXPECT_THAT(content(path("out/timeline.html")), HasSubstr("waits for lock-1</span>"));
}

}  // namespace
}  // namespace lockstep
