// The explanation of a plugin's failure depends on its Claims, not on the names of its settings.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "tests/sdk/command.hpp"

namespace lockstep {
namespace {

/// Returns the explanation of a run in which the work takes longer than the 10 s lease.
nlohmann::json story_of(const std::string& lock) {
  const Said said = with_plugin("traits", "run",
                                lock + " --set work_min=12s --set work_max=15s -d 30s --json -q");
  EXPECT_EQ(said.code, 1) << said.text;
  return json_of(said).at("story");
}

TEST(PluginTraits, SettingNamesDoNotChangeTheExplanation) {
  const nlohmann::json story = story_of("unrelated-settings");
  EXPECT_EQ(story.at("assumption"), "work-fits-the-lease");
  EXPECT_EQ(story, story_of("redis-setpx"));
}

TEST(PluginTraits, ADeclaredSessionChangesTheExplanation) {
  EXPECT_EQ(story_of("declared-session").at("assumption"), "lease-as-asked");
}

}  // namespace
}  // namespace lockstep
