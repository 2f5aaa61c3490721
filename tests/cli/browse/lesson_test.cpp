// Each lesson shows its bug and its fix, names commands that run, and made its page in
// docs/lessons.
#include "formats/scenario/lesson.hpp"

#include <fstream>
#include <sstream>

#include "cli/browse/lesson_pages.hpp"
#include "cli/output/manifest.hpp"
#include "engine/named_scenarios.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

std::string page_named(const std::string& name) {
  std::ostringstream page;
  page << std::ifstream(std::string(LOCKSTEP_SOURCE_DIR) + "/docs/lessons/" + name + ".md").rdbuf();
  return page.str();
}

class LessonPage : public testing::TestWithParam<Lesson> {};

TEST_P(LessonPage, IsWhatTheLessonMakes) {
  const Ran ran = lockstep_with({"lesson", GetParam().name, "--markdown"});
  ASSERT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_EQ(page_named(GetParam().name), ran.out) << "stale: ./dev lessons";
  if (GetParam().scenario.empty()) return;  // it compares costs, and has no violation
  const std::string folder = testing::TempDir() + "/lockstep-lesson-" + GetParam().name;
  EXPECT_GT(run_json({"lesson", GetParam().name, "-o", folder}).at("violated").size(), 0U);
  std::filesystem::remove_all(folder);
}

TEST_P(LessonPage, SaysWhatToTryWithACommandThatRuns) {
  std::istringstream command(GetParam().command);
  std::vector<std::string> words;
  for (std::string word; command >> word;) words.push_back(word);
  ASSERT_EQ(words.at(0), "lockstep");
  words.erase(words.begin());
  const Ran ran = lockstep_with(words);
  EXPECT_TRUE(ran.code == ExitCode::met || ran.code == ExitCode::violation) << ran.err;
}

INSTANTIATE_TEST_SUITE_P(Lessons, LessonPage, testing::ValuesIn(all_lessons()),
                         [](const auto& lesson) {
                           std::string name = lesson.param.name;
                           std::erase(name, '-');
                           return name;
                         });

TEST(Lessons, AreListedByName) {
  const Ran ran = lockstep_with({"lesson"});
  EXPECT_THAT(ran.out, HasSubstr("two-locks-two-orders"));
}

TEST(Lessons, AreNumberedWithoutGapsAndStartWithThePause) {
  EXPECT_EQ(all_lessons().front().scenario, "write-after-pause");
  std::int64_t number = 0;
  std::vector<std::string> names;
  for (const Lesson& lesson : all_lessons()) {
    EXPECT_EQ(lesson.number, ++number) << lesson.name;
    names.push_back(lesson.name);
  }
  EXPECT_EQ(substrings_between(lesson_index(), "<li><a href=\"", "/"), names);
  EXPECT_THAT(lockstep_with({"lesson"}).out,
              testing::ContainsRegex("^the-pause-and-the-late-write +1\\. Redis: "));
}

TEST(Lessons, AndScenariosNameTheProductInTheirTitles) {
  const auto names_product = testing::ContainsRegex(
      "^(Atomix|Consul|DynamoDB|etcd|Hazelcast|Kubernetes|MySQL|PostgreSQL|Raft|Redis|Redlock|SQL|"
      "ZooKeeper)[^:]*: ");
  for (const Lesson& lesson : all_lessons()) EXPECT_THAT(lesson.title, names_product);
  for (const NamedScenario& saved : named_scenarios()) {
    EXPECT_THAT(saved.about.title, names_product);
    EXPECT_NE(saved.about.cause, "") << saved.name;
  }
}

TEST(Lessons, CanBeSelectedByNumber) {
  EXPECT_THAT(lockstep_with({"lesson", "3", "--markdown"}).out,
              testing::StartsWith("# 3. " + all_lessons().at(2).title));
  EXPECT_EQ(lockstep_with({"lesson", "0"}).code, ExitCode::usage);
}

TEST(Lessons, AreListedInTheDocs) {
  const Ran ran = lockstep_with({"lesson", "--markdown"});
  EXPECT_EQ(page_named("README"), ran.out) << "stale: ./dev lessons";
}

using LessonFolder = ScratchFolder;

TEST_F(LessonFolder, HoldsBothTimelinesAndAPageThatLinksToThem) {
  const std::string folder = path("lesson");
  const Ran ran = lockstep_with({"lesson", "the-herd", "-o", folder});
  ASSERT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr("messages"));
  EXPECT_THAT(names("lesson"), testing::ElementsAre(manifest_name, "broken.html", "broken.toml",
                                                    "fixed.html", "fixed.toml", "index.html"));
  EXPECT_THAT(content(folder + "/index.html"), HasSubstr("href=\"broken.html\""));
  EXPECT_EQ(lockstep_with({"lesson", "the-herd", "-q", "-o", folder}).code, ExitCode::met);
}

TEST_F(LessonFolder, SaysWhatTheFixPreventsAndWhatRemains) {
  const auto fix_of = [&](const std::string& name) {
    lockstep_with({"lesson", name, "-o", path(name)});
    return substrings_between(content(path(name + "/index.html")), "<h2>The fix", "<h2>").at(0);
  };
  EXPECT_THAT(fix_of("two-commands-are-not-one"), HasSubstr("has no violations"));
  EXPECT_THAT(fix_of("the-pause-and-the-late-write"),
              HasSubstr("loses no data, even though two clients think they hold the lock"));
  EXPECT_THAT(fix_of("somebody-elses-lock"),
              testing::ContainsRegex("prevents this failure: a client .* still fails .* is lost"));
}

TEST_F(LessonFolder, ShowsTheQuestionAsLabeledTextAndTheBugOnTheFixedTimeline) {
  const Lesson& lesson = all_lessons().front();
  ASSERT_EQ(lockstep_with({"lesson", lesson.name, "-o", path("one")}).code, ExitCode::met);
  const std::string page = content(path("one/index.html"));
  EXPECT_THAT(page, HasSubstr("<b>Question:</b> " + lesson.question + "</p>"));
  EXPECT_THAT(page, testing::Not(HasSubstr("href=\"../"))) << "no other lesson was written";
  const ScenarioAbout& about = find_named_scenario(lesson.scenario)->about;
  EXPECT_THAT(content(path("one/fixed.html")),
              testing::AllOf(HasSubstr(about.cause), HasSubstr(about.fix)));
}

TEST_F(LessonFolder, SLOW_EachLessonOfTheSiteLinksToTheNext) {
  ASSERT_EQ(lockstep_with({"lesson", "--all", "-o", path("site")}).code, ExitCode::met);
  const std::vector<Lesson>& lessons = all_lessons();
  for (std::size_t i = 0; i < lessons.size(); ++i) {
    const std::string page = content(path("site/" + lessons[i].name + "/index.html"));
    std::vector<std::string> next;
    if (i + 1 < lessons.size()) next.push_back(lessons[i + 1].name);
    EXPECT_EQ(substrings_between(page, "Next lesson: <a href=\"../", "/"), next);
  }
}

TEST(Lessons, TheHerdCostsMoreThanTheLineInWhichOneIsWoken) {
  const Ran ran = lockstep_with({"lesson", "the-herd", "--markdown"});
  EXPECT_THAT(ran.out, testing::ContainsRegex("zk-seq-herd needs 5,0.*\\(90\\.1 per"));
  EXPECT_THAT(ran.out, testing::ContainsRegex("zk-seq needs 1,9.*\\(34\\.7 per"));
}

TEST(Lessons, OneThatDoesNotExistNamesItsNeighbour) {
  const Ran ran = lockstep_with({"lesson", "the-hert"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  EXPECT_THAT(ran.err, HasSubstr("the-herd"));
}

TEST(Lessons, AFileThatLacksItsQuestionIsRefused) {
  const auto read = read_lesson("x", "title = 'a'\nscenario = 'b'\ntext = 'c'\ntry = 'd'\n");
  ASSERT_FALSE(read.has_value());
  EXPECT_THAT(read.error().text, HasSubstr("question"));
}

TEST(Lessons, AMessageNeedsItsNodesAndAValidTime) {
  const std::string text =
      "title = 'a'\nscenario = 'b'\ntext = 'c'\ntry = 'd'\nquestion = 'e'\nanswer = 'f'\n"
      "number = 1\n[[picture.messages]]\nstarts = 'DEL'\nfrom = 'client'\n";
  EXPECT_FALSE(read_lesson("x", text).has_value());
  EXPECT_FALSE(read_lesson("x", text + "to = 'redis'\nafter = 'soon'\n").has_value());
  EXPECT_TRUE(read_lesson("x", text + "to = 'redis'\nafter = '2s'\n").has_value());
}

TEST(Lessons, AFileWithoutANumberIsRejected) {
  const std::string text =
      "title = 'a'\nscenario = 'b'\ntext = 'c'\ntry = 'd'\nquestion = 'e'\nanswer = 'f'\n";
  EXPECT_FALSE(read_lesson("x", text).has_value());
  EXPECT_TRUE(read_lesson("x", text + "number = 1\n").has_value());
}

}  // namespace
}  // namespace lockstep
