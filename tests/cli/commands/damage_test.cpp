// Damaged data fails every command, even if the lock does not guarantee to prevent it.
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

/// This lock's holder checks its lease, so a pause violates no guarantee, but it loses updates.
class DamagedData : public ScratchFolder {
 protected:
  static Ran sweep_with(const std::vector<std::string>& more) {
    std::vector<std::string> words{"sweep", "redis-setpx-lease", "-f", "pause", "-n", "12", "-q"};
    words.insert(words.end(), more.begin(), more.end());
    return lockstep_with(words);
  }

  std::string damaging_scenario() const {
    return file("late.toml", R"(lock = "redis-setpx-lease"
[[faults]]
kind = "pause"
targets = ["self"]
step = "checked"
lasts = "15s"
)");
  }
};

TEST_F(DamagedData, FailsARunAndItsExports) {
  for (const char* command : {"run", "replay"}) {
    const Ran ran = lockstep_with(
        {command, damaging_scenario(), "--json", "--export", "junit=" + path("junit.xml")});
    EXPECT_EQ(ran.code, ExitCode::violation) << command << ran.err;
    const nlohmann::json result = nlohmann::json::parse(ran.out);
    EXPECT_EQ(result.at("status"), "risk");
    for (const nlohmann::json& verdict : result.at("verdicts"))
      EXPECT_FALSE(verdict.at("status") == "violated" && verdict.at("claimed")) << verdict;
    EXPECT_THAT(content(path("junit.xml")), testing::ContainsRegex("risk/[^>]*>\n *<failure"));
  }
}

TEST_F(DamagedData, FailsASweepAndItsExports) {
  EXPECT_EQ(sweep_with({"--export", "junit=" + path("junit.xml")}).code, ExitCode::violation);
  EXPECT_THAT(content(path("junit.xml")), testing::ContainsRegex("risk/[^>]*>\n *<failure"));
  EXPECT_LT(nlohmann::json::parse(sweep_with({"--fail-fast", "--json"}).out).at("runs"), 12);
}

TEST_F(DamagedData, ProtectedDataPasses) {
  for (const char* resource : {"same-store", "compare-version"}) {
    EXPECT_EQ(sweep_with({"--resource", resource}).code, ExitCode::met) << resource;
    EXPECT_EQ(lockstep_with({"run", damaging_scenario(), "--resource", resource}).code,
              ExitCode::met)
        << resource;
  }
}

TEST_F(DamagedData, FailsACampaignAndItsMerge) {
  sweep_with({"--campaign", path("night.sqlite")});
  EXPECT_EQ(lockstep_with({"campaign", path("night.sqlite")}).code, ExitCode::violation);
  EXPECT_EQ(run_json({"campaign", path("night.sqlite")}).at("status"), "risk");
  EXPECT_EQ(lockstep_with({"merge", path("all.sqlite"), path("night.sqlite")}).code,
            ExitCode::violation);
}

TEST_F(DamagedData, ACampaignPassesOnlyWithAllOfItsShards) {
  for (const char* shard : {"1/2", "2/2"})
    sweep_with(
        {"--resource", "same-store", "--shard", shard, "--campaign", path("{shard}.sqlite")});
  EXPECT_EQ(lockstep_with({"merge", path("all.sqlite"), path("1-of-2.sqlite")}).code,
            ExitCode::undecided);
  EXPECT_EQ(lockstep_with({"campaign", path("all.sqlite")}).code, ExitCode::undecided);
  EXPECT_EQ(lockstep_with({"merge", path("all.sqlite"), path("2-of-2.sqlite")}).code,
            ExitCode::met);
  EXPECT_EQ(lockstep_with({"campaign", path("all.sqlite")}).code, ExitCode::met);
}

TEST_F(DamagedData, AnExhaustiveSearchChecksTheDataOfItsWorkload) {
  const nlohmann::json result =
      run_json({"exhaust", "redis-setpx", "--workload", "inventory", "--faults", "client-crash"});
  EXPECT_THAT(result.at("bound").get<std::string>(), HasSubstr("no-overselling"));
}

}  // namespace
}  // namespace lockstep
