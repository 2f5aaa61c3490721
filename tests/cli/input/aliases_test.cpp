#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

/// Removes the fields that depend on real time.
void erase_timings(nlohmann::json& json) {
  if (json.is_object()) json.erase("wall_ms");
  if (!json.is_structured()) return;
  for (nlohmann::json& child : json) erase_timings(child);
}

class Aliases : public ScratchFolder {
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

  static void expect_same(const std::string& command, const std::string& old_name,
                          const std::string& alias) {
    EXPECT_EQ(result_of(command + " " + alias), result_of(command + " " + old_name))
        << command << " " << alias;
  }
};

TEST_F(Aliases, ResourcePoliciesGiveTheSameRun) {
  expect_same("run redis-fence-atomic -d 5s -r", "RP0", "unfenced");
  expect_same("run redis-fence-atomic -d 5s -r", "RP1", "fence-writes");
  expect_same("run redis-fence-atomic -d 5s -r", "RP2", "fence-all");
  expect_same("run redis-fence-atomic -d 5s -r", "RP3", "compare-version");
  expect_same("run redis-setpx-lease -d 5s -r", "RP4", "same-store");
}

TEST_F(Aliases, FaultsGiveTheSameRuns) {
  for (const char* command : {"run redis-setpx", "sweep redis-setpx -n 4 --no-shrink"}) {
    expect_same(command, "-f client-pause,crash", "-f pause,crash");
    expect_same(command, "-f usual", "-f default");
  }
}

TEST_F(Aliases, TtlSetsTheLeaseEvenIfTheCommandWouldChooseOne) {
  for (const char* command :
       {"run redis-setpx -f pause", "run write-after-pause", "sweep redis-setpx -n 4 --no-shrink",
        "exhaust redis-setpx -f pause"}) {
    expect_same(command, "--set lease=3s", "--set ttl=3s");
  }
  EXPECT_NE(result_of("run write-after-pause --set ttl=3s"), result_of("run write-after-pause"));
}

TEST_F(Aliases, SLOW_LeaseSetsTheTimeoutOfEachLock) {
  expect_same("run zk-seq -f pause", "--set session=3s", "--set lease=3s");
  const Ran ran = lockstep_with({"test", "etcd-mutex", "redis-setpx", "--set", "lease=20s",
                                 "--faults", "client-crash", "--quick"});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(ran.out, testing::ContainsRegex("2[0-9](\\.[0-9])? s.*2[0-9](\\.[0-9])? s"));
}

TEST_F(Aliases, OptionsGiveTheSameSearch) {
  expect_same("exhaust redis-setpx", "--faults 2 --kinds gc-pause,late-reply",
              "--max-faults 2 --faults gc-pause,delay");
  expect_same("sweep redis-setpx --strategy exhaustive", "--placed 2 -f client-pause",
              "--max-faults 2 -f pause");
  expect_same("envelope redis-setpx --columns 2 -d 10s",
              "--seeds 2 --x pause=0..9s --y lease=1s..5s",
              "--runs 2 --x gc-pause=0..9s --y ttl=1s..5s");
}

TEST_F(Aliases, CommandsPrintTheSameText) {
  EXPECT_EQ(lockstep_with({"man"}).out, lockstep_with({"manual", "man"}).out);
  for (const char* name : {"bash", "zsh", "fish"}) {
    const std::string script = lockstep_with({"manual", name}).out;
    EXPECT_THAT(script, testing::HasSubstr(name));
    EXPECT_EQ(lockstep_with({"completion", name}).out, script);
  }
}

TEST_F(Aliases, WorkInScenarioFiles) {
  const std::string old_names = R"(lock = "redis-fence-atomic"
    resource = "RP2"
    lock_settings.lease = "3s"
    faults = [{kind = "gc-pause", targets = ["self"], step = "granted", lasts = "5s"}])";
  const std::string aliases = R"(lock = "redis-fence-atomic"
    resource = "fence-all"
    lock_settings.ttl = "3s"
    faults = [{kind = "pause", targets = ["self"], step = "granted", lasts = "5s"}])";
  EXPECT_EQ(result_of("run", file("new.toml", aliases)),
            result_of("run", file("old.toml", old_names)));
  const Ran both =
      lockstep_with({"run", file("both.toml", aliases + "\nlock_settings.lease = \"4s\"")});
  EXPECT_EQ(both.code, ExitCode::bad_file);
  EXPECT_THAT(both.err, testing::HasSubstr("ttl and lease are the same setting"));
}

}  // namespace
}  // namespace lockstep
