// The terminal, the timeline and the exports render the same diagnosis.
#include <gmock/gmock.h>

#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

using OneDiagnosis = ScratchFolder;

/// Both pauses outlast the lease. The first begins after the write, so only the second loses data.
constexpr const char* two_pauses = R"(schema_version = 1
lock = "redis-setpx"
clients = 2
duration = "60s"

[[faults]]
kind = "pause"
targets = ["self"]
lasts = "18.5s"
step = "wrote"
client = "client-1"

[[faults]]
kind = "pause"
targets = ["self"]
lasts = "13s"
step = "checked"
client = "client-1"
occurrence = 2
)";

TEST_F(OneDiagnosis, FollowsTheIncidentThatDamagedData) {
  const std::string scenario = file("two-pauses.toml", two_pauses);
  const nlohmann::json result =
      run_json({"run", scenario, "-o", path("out"), "--export", "markdown=" + path("summary"),
                "--export", "junit=" + path("run.xml")});
  const nlohmann::json& diagnosis = result.at("diagnosis");
  EXPECT_EQ(diagnosis.at("property"), "no-lost-update");
  EXPECT_THAT(diagnosis.at("faults").get<std::vector<int>>(), ElementsAre(1));

  const std::string page = content(path("out/timeline.html"));
  const std::string story = visible_text(substrings_between(page, "<header>", "</section>").at(0));
  for (const std::string& text :
       {lockstep_with({"run", scenario}).out, story, content(path("summary"))}) {
    EXPECT_THAT(text, HasSubstr("was paused for 13 s"));
    EXPECT_THAT(text, HasSubstr(" lost"));
    EXPECT_THAT(text, Not(HasSubstr("18.5 s")));
  }
  EXPECT_THAT(content(path("run.xml")), HasSubstr("Cause: client-1 was paused for 13 s"));
}

TEST_F(OneDiagnosis, RecommendsFencingOnlyOnTheDemoPageWithoutIt) {
  ASSERT_EQ(lockstep_with({"demo", "-o", path("demo")}).code, ExitCode::met);
  const auto fixes_in = [&](const std::string& run) {
    const std::string page = content(path("demo/" + run + "/timeline.html"));
    return substrings_between(page, "<ul class=\"fixes\">", "</ul>");
  };
  EXPECT_THAT(fixes_in("unfenced"),
              ElementsAre(testing::AllOf(HasSubstr("fencing tokens"), HasSubstr("verified"))));
  EXPECT_THAT(fixes_in("fenced"), testing::IsEmpty());
}

}  // namespace
}  // namespace lockstep
