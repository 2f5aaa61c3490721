// The pages and the terminal output of saved scenarios do not mislead.
#include <regex>

#include "engine/named_scenarios.hpp"
#include "reports/html/html.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;
using testing::Not;

class ScenarioPages : public ScratchFolder {
 protected:
  void run_scenario(const std::string& name) {
    out = lockstep_with({"run", name, "-o", path("run")}).out;
    page = content(path("run/timeline.html"));
    picture = substrings_between(page, "<ol class=\"picture\"", "</ol>").at(0);
  }
  static std::string unwrapped(const std::string& text) {
    return std::regex_replace(text, std::regex("\\s+"), " ");
  }
  std::string out;
  std::string page;
  std::string picture;
};

TEST_F(ScenarioPages, SLOW_EveryFixedScenarioNamesItsBugAndItsFixAndDoesNotRecommendThatFix) {
  for (const std::string& name : names_of_bugs()) {
    SCOPED_TRACE(name);
    const ScenarioAbout& about = find_named_scenario(name)->about;
    run_scenario(name + "-fixed");
    for (const std::string& text : {about.cause, about.fix}) {
      ASSERT_NE(text, "");
      EXPECT_EQ(count_occurrences(unwrapped(out), unwrapped(text)), 1u) << out;
      const std::string top = substrings_between(page, "<main>", "<details").at(0);
      const std::string with_apostrophes = joined_by(split_at(top, "&apos;"), "'");
      EXPECT_EQ(count_occurrences(with_apostrophes, reports::escaped(text)), 1u) << text;
    }
  }
}

TEST_F(ScenarioPages, SLOW_EveryClientInAHeadlineHasALane) {
  const std::regex client("client-[0-9]+");
  for (const std::string& name : names_of_bugs()) {
    run_scenario(name);
    const std::string headline = substrings_between(page, "<h1", "</h1>").at(0);
    for (std::sregex_iterator at(headline.begin(), headline.end(), client), end; at != end; ++at) {
      EXPECT_THAT(picture, HasSubstr("<b>" + at->str() + "</b>")) << name;
    }
  }
}

TEST_F(ScenarioPages, ARunThatFencingProtectedDoesNotRecommendFencing) {
  run_scenario("write-after-pause");
  EXPECT_THAT(page, HasSubstr("How to prevent it"));
  run_scenario("write-after-pause-fixed");
  EXPECT_THAT(page, Not(HasSubstr("How to prevent it")));
}

TEST_F(ScenarioPages, ASplitBetweenServersIsDrawnWithTheClientsOfEachSide) {
  for (const char* name : {"half-is-no-majority", "half-is-no-majority-fixed"}) {
    run_scenario(name);
    const std::string split = substrings_between(picture, "<p class=\"split\">", "</p>").at(0);
    EXPECT_EQ(std::regex_replace(split, std::regex("<[^>]*>"), ""),
              "raft-1, raft-2 and client-1 ↮ raft-3, raft-4 and client-2");
  }
}

TEST_F(ScenarioPages, ABugIsNotShownAsASuccessBecauseFencingSavedTheData) {
  run_scenario("half-is-no-majority");
  EXPECT_THAT(substrings_between(page, "<h1", "</h1>").at(0), HasSubstr("tag doubt"));
}

TEST_F(ScenarioPages, APauseThatOnlyOrdersTheClientsIsNeitherBlamedNorDrawn) {
  run_scenario("resigned-for-its-successor");
  EXPECT_THAT(out, HasSubstr("Cause  Messages from client-1"));
  EXPECT_THAT(picture, Not(HasSubstr("asleep")));
  EXPECT_THAT(substrings_between(page, "All faults</th>", "</tr>").at(0),
              HasSubstr("has a different violation"));
}

TEST_F(ScenarioPages, ARestartedClientIsCountedOnce) {
  run_scenario("setnx-crash-forever-fixed");
  EXPECT_THAT(page, HasSubstr(" 3 clients acquired the lock"));
}

TEST_F(ScenarioPages, AClientIsNotDrawnAsDownBeforeItsCrash) {
  for (const char* name : {"setnx-crash-forever", "setnx-crash-forever-fixed"}) {
    run_scenario(name);
    const std::size_t crash = picture.find(">crash</b>");
    ASSERT_NE(crash, std::string::npos) << name;
    const std::size_t row = picture.rfind("<li", crash);
    EXPECT_THAT(picture.substr(0, row), Not(HasSubstr(" down"))) << name;
    EXPECT_THAT(picture.substr(row), HasSubstr(" down")) << name;
  }
}

TEST_F(ScenarioPages, AValueDoesNotJumpWithoutANoteOnTheOmittedWrites) {
  run_scenario("evicted-lock-fixed");
  EXPECT_THAT(picture,
              testing::ContainsRegex("writes 1.*Not shown: client-[0-9] writes 2.*writes 3"));
  run_scenario("write-after-pause");
  EXPECT_THAT(picture, Not(HasSubstr("Not shown")));
}

TEST_F(ScenarioPages, ARowThatSummarizesUpdatesShowsTheValueAfterTheLastOne) {
  const std::string scenario = file("pause.toml", R"(schema_version = 1
lock = "redis-setpx"
workload = "counter"
clients = 3
seed = 42
duration = "30s"
[[faults]]
kind = "pause"
targets = ["self"]
step = "checked"
occurrence = 3
lasts = "12400ms"
)");
  lockstep_with({"run", scenario, "-o", path("run")});
  page = content(path("run/timeline.html"));
  picture = substrings_between(page, "<ol class=\"picture\"", "</ol>").at(0);
  EXPECT_THAT(substrings_between(picture, "<li", "</li>"),
              testing::Contains(testing::AllOf(HasSubstr("make 2 updates"), HasSubstr(">5</b>"))));
  EXPECT_THAT(picture, Not(HasSubstr("Not shown")));
}

}  // namespace
}  // namespace lockstep
