// SIGTERM for a program whose child processes go on without it.
#include "core/orphans.hpp"

#include "findings/diagnosis/diagnosis.hpp"
#include "harness/analysis/counterfactual.hpp"
#include "tests/programs/workers/faulty_program.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class OrphanedChild : public FaultyProgram {
 protected:
  static Fault sigterm(std::string_view detail) {
    return {.kind = "sigterm",
            .targets = {"client-1"},
            .when = {.at = WorldTime{3s}},
            .lasts = 500ms,
            .detail = std::string(detail)};
  }

  /// The first process of client-1 has a child, which starts with these lines.
  std::vector<std::string> lines_with_child(std::string_view detail, const std::string& start) {
    return lines_of(sigterm(detail), R"(
if redis("SET", "started", 1, "NX") != "+OK":
    log("restarted")
    sys.exit()
say("holds")
if os.fork() == 0:
    )" + start + R"(
    time.sleep(40)
    log("child ends")
    os._exit(0)
time.sleep(100)
)");
  }
};

TEST_F(OrphanedChild, EndsWithItsProgramAfterAPlainSigterm) {
  EXPECT_THAT(lines_with_child("", "pass"), ElementsAre("restarted"));
}

TEST_F(OrphanedChild, OutlivesTheGracePeriodAndTheHoldOfItsParent) {
  const std::vector<std::string> lines = lines_with_child(orphans_detail, "say('wants', 'other')");
  const Belief& hold = outcome.record.beliefs.at(0);
  EXPECT_EQ(hold.end, BeliefEnd::crashed);
  EXPECT_LT(hold.to, WorldTime{4s});
  EXPECT_THAT(lines, ElementsAre("child ends", "restarted"));
}

TEST_F(OrphanedChild, EndsIfItHasAskedForASignalAtTheDeathOfItsParent) {
  EXPECT_THAT(lines_with_child(orphans_detail, "import ctypes; ctypes.CDLL(None).prctl(1, 9)"),
              ElementsAre("restarted"));
}

TEST_F(OrphanedChild, ThatGoesOnWorkingIsTheCauseOfASecondHolder) {
  scenario.duration = 10s;
  scenario.programs.services = {"redis"};
  scenario.faults = {sigterm(orphans_detail)};
  outcome = run_python(R"(
time.sleep(me != "client-1")
acquire("job", "PX", 2000)
if os.fork() == 0:
    say("holds")
    time.sleep(12)
    os._exit(0)
for _ in range(14):
    redis("PEXPIRE", "job", 2000)
    time.sleep(1)
)");
  ASSERT_EQ(result(outcome, "belief-exclusion"), name_of(CheckResult::fail));
  try_fixes(outcome, std::nullopt, {});
  const Diagnosis diagnosis = diagnose(outcome).value();
  EXPECT_EQ(diagnosis.mechanism, "orphaned-child");
  EXPECT_TRUE(diagnosis.fix.verified);
  EXPECT_THAT(diagnosis.fix.text, HasSubstr(fix_for_orphans));
}

}  // namespace
}  // namespace lockstep
