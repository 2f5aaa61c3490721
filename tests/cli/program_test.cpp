// A user's program is accepted wherever the name of a lock is.

#include "programs/deployment/worker_lock.hpp"
#include "tests/cli/driver.hpp"
#include "tests/cli/output_text.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

constexpr const char* both_at_once = R"(echo '{"holds": "job"}'
sleep 1
echo '{"releases": "job"}'
)";

class Program : public ScratchFolder {
 protected:
  static void SetUpTestSuite() {
    static const bool known = (add_worker_lock(), true);
    (void)known;
  }
  void SetUp() override { LOCKSTEP_NEEDS_PROGRAMS(); }
};

TEST_F(Program, IsRunSavedAndReplayed) {
  const std::string worker = file("worker.sh", both_at_once);
  const Ran ran = lockstep_with({"run", worker, "--service", "none", "-o", path("out")});
  EXPECT_EQ(ran.code, ExitCode::violation) << ran.err;
  EXPECT_THAT(ran.out, testing::StartsWith("BUG  "));
  EXPECT_EQ(lockstep_with({"replay", path("out")}).code, ExitCode::violation);
}

TEST_F(Program, ADivergedReplayNamesTheEnvironmentVariable) {
  const std::string worker = file("worker.sh", "sleep \"$GEM_PATH\"\n" + std::string(both_at_once));
  ::setenv("GEM_PATH", "1", 1);
  lockstep_with({"run", worker, "--service", "none", "-o", path("loose"), "-q"});
  lockstep_with({"run", "env GEM_PATH=1 sh " + worker, "--service", "none", "-o", path("fixed")});
  ::setenv("GEM_PATH", "2", 1);
  const Ran loose = lockstep_with({"replay", path("loose")});
  const Ran fixed = lockstep_with({"replay", path("fixed")});
  ::unsetenv("GEM_PATH");
  EXPECT_EQ(loose.code, ExitCode::diverged);
  EXPECT_THAT(loose.out, HasSubstr("GEM_PATH"));
  EXPECT_EQ(fixed.code, ExitCode::violation) << fixed.out << fixed.err;
}

TEST_F(Program, ANewOneComesWithItsChecks) {
  const Ran ran = lockstep_with({"new", "program", "my-mail", "-o", path("mail")});
  EXPECT_EQ(ran.code, ExitCode::met) << ran.err;
  EXPECT_THAT(content(path("mail/lockstep.toml")), HasSubstr("target = \"./my_mail.py\""));
  const std::string pipeline = content(path("mail/.github/workflows/lockstep.yml"));
  EXPECT_THAT(pipeline, HasSubstr("sudo apt-get install -y python3-redis\n"));
  EXPECT_LT(pipeline.find("python3-redis"), pipeline.find("lockstep test -o"));
}

TEST_F(Program, OnlyProgramsAcceptAService) {
  const Ran ran = lockstep_with({"run", "redis-setpx", "--service", "redis:5"});
  EXPECT_EQ(ran.code, ExitCode::usage);
  expect_cli_golden("run/service_for_builtin_lock", ran.err);
}

TEST_F(Program, AFailureToStartEndsTheSweepEarlyAsUndecided) {
  const std::string worker = file("worker.sh", "echo no such module >&2; exit 1\n");
  const Ran ran = lockstep_with({"sweep", worker, "--workers", "1"});
  EXPECT_EQ(ran.code, ExitCode::undecided) << ran.err;
  EXPECT_THAT(ran.out, HasSubstr(": 3 runs gave up"));
  EXPECT_THAT(ran.out, testing::ContainsRegex("no\\s+such\\s+module"));
}

}  // namespace
}  // namespace lockstep
