// A program or server that dies is reported once, with its error message.
#include <gmock/gmock.h>

#include <algorithm>

#include "tests/programs/workers/workers.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

/// The one error that made the run inconclusive.
ProgramError fatal_error(const Outcome& outcome) {
  EXPECT_EQ(std::ranges::count(outcome.program_errors, true, &ProgramError::fatal), 1);
  const auto found = std::ranges::find(outcome.program_errors, true, &ProgramError::fatal);
  if (found == outcome.program_errors.end()) return {};
  EXPECT_THAT(outcome.gave_up, testing::HasSubstr(found->text));
  return *found;
}

TEST_F(Workers, AServerThatDiesMakesPassesUnknown) {
  scenario.clients = 1;
  scenario.programs.services = {"sh -c 'echo panic: no disk; exit 2'"};
  const Outcome outcome = run_script(R"(
echo '{"holds": "job"}'; sleep 1; echo '{"releases": "job"}'
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "unknown");
  EXPECT_TRUE(fatal_error(outcome).server);
  expect_golden("programs/server_died", outcome.gave_up + "\n");
}

TEST_F(Workers, AServerThatDiesDoesNotHideAViolation) {
  scenario.programs.services = {"sh -c 'echo panic: no disk; exit 2'"};
  const Outcome outcome = run_script(R"(
echo '{"holds": "job"}'; sleep 1; echo '{"releases": "job"}'
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "fail");
  ASSERT_EQ(outcome.program_errors.size(), 1U);
  EXPECT_TRUE(outcome.program_errors[0].server);
}

TEST_F(Workers, AWorkerThatFailsAndContinuesIsReportedOnce) {
  scenario.clients = 1;
  scenario.duration = 10s;
  const Outcome outcome = run_script(R"(
echo '{"holds": "job"}'; sleep 1; echo '{"releases": "job"}'
echo "job $$ is broken" >&2; exit 1
)");
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  ASSERT_EQ(outcome.program_errors.size(), 1U);
  EXPECT_GE(outcome.program_errors[0].count, 4U);
  EXPECT_THAT(outcome.program_errors[0].text, testing::EndsWith("is broken"));
}

TEST_F(Workers, AWorkerThatNeverStartsMakesPassesUnknown) {
  scenario.duration = 10s;
  const Outcome outcome = run_script(R"(
[ "$LOCKSTEP_NODE" = client-1 ] || { echo 'Permission denied' >&2; exit 1; }
echo '{"holds": "job"}'; sleep 1; echo '{"releases": "job"}'
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "unknown");
  EXPECT_EQ(fatal_error(outcome).node, "client-2");
  EXPECT_EQ(fatal_error(outcome).text, "Permission denied");
}

TEST_F(Workers, AWorkerThatStartsAfterAFailurePasses) {
  LOCKSTEP_NEEDS_A_DISK();
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
if not os.path.exists("/tmp/started-before"):
    open("/tmp/started-before", "w").close()
    sys.exit("the server is not ready")
say("holds")
time.sleep(999)
)");
  EXPECT_EQ(outcome.gave_up, "");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  EXPECT_EQ(outcome.program_errors.size(), 1U);
}

TEST_F(Workers, TheLastMessageIsQuotedAndNotAnEarlierError) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
print("error: will retry", flush=True)
time.sleep(5)
print("buffered")
sys.exit("3 files are missing")
)");
  EXPECT_EQ(fatal_error(outcome).text, "3 files are missing");
}

TEST_F(Workers, ATracebackThatQuotesAProtocolLineIsNoHold) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
print('{"holds": "job"}', undefined)
)");
  EXPECT_THAT(outcome.record.beliefs, testing::IsEmpty());
  EXPECT_THAT(outcome.gave_up, testing::HasSubstr("NameError"));
}

TEST_F(Workers, AThreadThatDiesIsReportedThoughItsProcessSucceeds) {
  const Outcome outcome = run_python("in_threads(open, '/no/such/file')");
  EXPECT_THAT(outcome.program_warnings,
              testing::ElementsAre(testing::HasSubstr("FileNotFoundError")));
}

TEST_F(Workers, ALineThatIsNotJsonGetsAHint) {
  scenario.clients = 1;
  const Outcome outcome = run_python(R"(
print({"holds": "job"})
)");
  EXPECT_EQ(result(outcome, "belief-exclusion"), "not-tested");
  EXPECT_THAT(outcome.program_warnings,
              testing::ElementsAre(testing::HasSubstr("{'holds': 'job'}")));
}

TEST_F(Workers, AWorkerWithAMissingModuleIsNotRestartedAndTheRunIsInconclusive) {
  const Outcome outcome = run_script(R"(
[ "$LOCKSTEP_NODE" = client-1 ] || exec /usr/bin/python3 -c 'import absent'
echo '{"holds": "job"}'
sleep 20
echo '{"releases": "job"}')");
  ASSERT_EQ(outcome.program_errors.size(), 1U);
  EXPECT_EQ(outcome.program_errors[0].count, 1U);
  EXPECT_THAT(outcome.gave_up, testing::HasSubstr("No module named 'absent'"));
}

TEST_F(Workers, AWorkerThatMissesAModuleAfterItHeldTheLockIsRestarted) {
  scenario.clients = 1;
  const Outcome outcome = run_script(R"(
echo '{"holds": "job"}'
sleep 2
exec /usr/bin/python3 -c 'import absent')");
  EXPECT_GT(outcome.record.beliefs.size(), 1U);
}

}  // namespace
}  // namespace lockstep
