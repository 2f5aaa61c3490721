#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

/// Removes the fields that depend on real time.
void erase_timings(nlohmann::json& json) {
  if (json.is_object()) json.erase("wall_ms");
  if (!json.is_structured()) return;
  for (nlohmann::json& child : json) erase_timings(child);
}

class SettingNames : public ScratchFolder {
 protected:
  /// The JSON, which includes any digest, and the exit code.
  static std::string result_of(const std::string& line, const std::string& input = {}) {
    std::vector<std::string> words = split_at(line + " --json -q", " ");
    if (!input.empty()) words.push_back(input);
    const Ran ran = lockstep_with(words);
    EXPECT_NE(ran.out, "") << line << "\n" << ran.err;
    nlohmann::json json = nlohmann::json::parse(ran.out);
    erase_timings(json);
    return json.dump(1) + std::to_string(static_cast<int>(ran.code));
  }
};

TEST_F(SettingNames, SLOW_LeaseSetsTheTimeoutOfEachLock) {
  EXPECT_EQ(result_of("run zk-seq -f pause --set session=3s"),
            result_of("run zk-seq -f pause --set lease=3s"));
  const Ran ran = lockstep_with({"test", "etcd-mutex", "redis-setpx", "--set", "lease=20s",
                                 "--faults", "client-crash", "--quick"});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(ran.out, testing::ContainsRegex("2[0-9](\\.[0-9])? s.*2[0-9](\\.[0-9])? s"));
}

TEST_F(SettingNames, AScenarioFileMayUseOldNames) {
  const std::string old_names = R"(lock = "redis-fence-atomic"
    resource = "RP2"
    lock_settings.lease = "3s"
    faults = [{kind = "gc-pause", targets = ["self"], step = "granted", lasts = "5s"}])";
  const std::string aliases = R"(lock = "redis-fence-atomic"
    resource = "fence-all"
    lock_settings.ttl = "3s"
    faults = [{kind = "pause", targets = ["self"], step = "granted", lasts = "5s"}])";
  const std::string first = result_of("run", file("run.toml", aliases));
  EXPECT_EQ(result_of("run", file("run.toml", old_names)), first);
  const Ran both =
      lockstep_with({"run", file("both.toml", aliases + "\nlock_settings.lease = \"4s\"")});
  EXPECT_EQ(both.code, ExitCode::bad_file);
  EXPECT_THAT(both.err, testing::HasSubstr("ttl and lease are the same setting"));
}

TEST_F(SettingNames, AProjectFileMayUseOldNames) {
  const std::string start = "[test]\ntarget = 'redis-fence-atomic'\n";
  const std::string old_names = file("old.toml", start + "resource = 'RP2'\nset.ttl = '3s'");
  const std::string names = file("new.toml", start + "resource = 'fence-all'\nset.lease = '3s'");
  EXPECT_EQ(run_json({"run", old_names}).at("digest"), run_json({"run", names}).at("digest"));
}

}  // namespace
}  // namespace lockstep
