// A run does not depend on the wrapper that starts a program, or on how many files it looks up.
#include <gmock/gmock.h>

#include <filesystem>

#include "programs/sandbox/fixed_directory.hpp"
#include "tests/programs/cluster.hpp"

namespace lockstep::programs {
namespace {

class EqualRuns : public testing::Test {
 protected:
  void SetUp() override { LOCKSTEP_NEEDS_PROGRAMS(); }

  /// The script gets a Python program as "$@".
  static std::vector<std::string> output_of(const std::string& script, const std::string& code) {
    Cluster cluster;
    std::vector<std::string> words{"/usr/bin/python3", "-S", "-c", "import os, time\n" + code};
    if (!script.empty()) words.insert(words.begin(), {"/bin/bash", "-c", script, "wrapper"});
    cluster.add("node", words);
    cluster.world.run_until(WorldTime(5s));
    return cluster.output["node"];
  }

  const std::string with_threads_ = R"(
import _thread
def report():
    time.sleep(0.1)
    print(os.urandom(8).hex(), time.time_ns(), flush=True)
_thread.start_new_thread(report, ())
report()
time.sleep(1))";
};

TEST_F(EqualRuns, AWrapperChangesNeitherRandomBytesNorTime) {
  const std::vector<std::string> plain = output_of("", with_threads_);
  ASSERT_EQ(plain.size(), 2u);
  for (const char* script :
       {R"(exec "$@")", R"("$@"; exit)", R"(v=$(head -c 99 /dev/urandom | wc -c); exec env "$@")"})
    EXPECT_EQ(output_of(script, with_threads_), plain) << script;
}

TEST_F(EqualRuns, TwoProgramsOfOneScriptGetDifferentRandomBytes) {
  const std::string code = "os.write(1, os.urandom(8).hex().encode() + b'\\n')";
  for (const char* script : {R"("$@"; "$@")", R"("$@" & "$@"; wait)",
                             R"(a=$("$@"); /bin/true; b=$("$@"); echo $a; echo $b)"}) {
    const std::vector<std::string> lines = output_of(script, code);
    ASSERT_EQ(lines.size(), 2u) << script;
    EXPECT_NE(lines[0], lines[1]) << script;
  }
}

TEST_F(EqualRuns, TheNumberOfLookupsInARowChangesNothing) {
  const auto after = [&](const std::string& lookups) {
    return output_of("", "time.sleep(1)\nfor n in range(" + lookups +
                             "): os.path.exists(f'/usr/{n}')" + with_threads_);
  };
  const std::vector<std::string> after_one = after("1");
  ASSERT_EQ(after_one.size(), 2u);
  EXPECT_EQ(after("500"), after_one);
}

TEST_F(EqualRuns, TimePassesForAProgramThatPollsForAFileWithoutSleeping) {
  EXPECT_THAT(output_of("", R"(
if os.fork() == 0:
    time.sleep(0.001)
    os.mkdir("/tmp/polled for")
else:
    while not os.path.exists("/tmp/polled for"): pass
    print("found"))"),
              testing::ElementsAre("found"));
}

/// A shell that has the name of a JVM.
class JvmDirectory : public EqualRuns {
 protected:
  std::vector<std::string> output_of_jvm(const std::string& script) {
    const std::filesystem::path java = testing::TempDir() + "/java";
    std::filesystem::remove(java);
    std::filesystem::create_symlink("/bin/sh", java);
    Cluster cluster;
    cluster.run.attempt = &attempt_;
    cluster.run.start_mode = StartMode::fresh;
    cluster.add("node", {java, "-c", script});
    cluster.world.run_until(WorldTime(5s));
    return cluster.output["node"];
  }

  RunAttempt attempt_;
  const std::string real_ = std::filesystem::current_path();
};

TEST_F(JvmDirectory, HasAFixedPathWithTheFilesOfTheRealOne) {
  EXPECT_THAT(output_of_jvm("pwd; test -e missing || echo written > new; read line < '" + real_ +
                            "/new'; echo $line"),
              testing::ElementsAre(fixed_directory, "written"));
  EXPECT_FALSE(attempt_.must_start_over);
}

TEST_F(JvmDirectory, KeepsItsRealPathOnceTheProgramHasLookedAboveIt) {
  for (const std::string look : {"test -e", "true <", "true >"}) {
    const std::string script = "(" + look + R"( "${PWD%/*}/settings") 2>/dev/null; pwd)";
    attempt_ = {};
    EXPECT_THAT(output_of_jvm(script), testing::IsEmpty()) << look;
    EXPECT_TRUE(attempt_.must_start_over) << look;
  }
  EXPECT_THAT(output_of_jvm("pwd"), testing::ElementsAre(real_));
}

TEST_F(JvmDirectory, KeepsItsRealPathIfTheCommandLeadsAboveIt) {
  EXPECT_THAT(output_of_jvm("pwd # -cp ../lib"), testing::ElementsAre(real_));
  EXPECT_FALSE(attempt_.must_start_over);
}

}  // namespace
}  // namespace lockstep::programs
