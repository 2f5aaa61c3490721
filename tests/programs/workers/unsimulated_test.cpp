// A result that may depend on something that is not simulated is never a pass.
#include <gmock/gmock.h>

#include "harness/contained.hpp"
#include "harness/isolation/divergence.hpp"
#include "programs/workers/start_date.hpp"
#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

using testing::HasSubstr;

/// Takes a Redis lock with that lease, and computes far longer than 10 ms on any machine.
std::string computes_under_lease(int milliseconds) {
  return "acquire('k', 'PX', " + std::to_string(milliseconds) + R"()
say("holds")
sum(range(30_000_000))
say("releases")
redis("DEL", "k")
)";
}

TEST_F(Workers, ComputingPastTheLeaseIsInconclusive) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(R"(
def acquire(key, *ttl):
    while redis("SET", key, me, "NX", *ttl) != "+OK":
        time.sleep(0.005)
)" + computes_under_lease(10));
  EXPECT_EQ(result(outcome, "belief-exclusion"), "unknown");
  EXPECT_THAT(outcome.gave_up, HasSubstr("CPU time"));
}

TEST_F(Workers, SLOW_ComputingWithinTheLeasePasses) {
  scenario.programs.services = {"redis"};
  const Outcome outcome = run_python(computes_under_lease(3'600'000));
  EXPECT_EQ(result(outcome, "belief-exclusion"), "pass");
  EXPECT_EQ(outcome.gave_up, "");
}

#ifndef __x86_64__  // tests/programs/cpu/ covers x86-64, where the counter is simulated.
TEST_F(Workers, ReadingTheCycleCounterDuringStartUpIsInconclusive) {
  scenario.clients = 1;
  (void)run_program(LOCKSTEP_WITNESS " cycles");
  const Outcome outcome = watched_run(scenario);
  EXPECT_EQ(result(outcome, "belief-exclusion"), "unknown");
  EXPECT_THAT(outcome.gave_up, HasSubstr("the CPU's cycle counter"));
  EXPECT_EQ(outcome.diverged, "");
}
#endif

TEST_F(Workers, AHostFileThatChangesBetweenRunsIsNamed) {
  const std::string setting = own_file() + "-setting";
  std::ofstream(setting) << "1";
  Outcome outcome = run_python("say('holds', me); time.sleep(int(open('" + setting + "').read()))");
  std::ofstream(setting) << "2";
  check_programs_repeat(outcome, 0);
  EXPECT_THAT(outcome.diverged, HasSubstr(setting));
  EXPECT_EQ(result(outcome, "belief-exclusion"), "unknown");
}

TEST_F(Workers, ClocksBeginAtTheStartDate) {
  scenario.clients = 1;
  const std::string script = "say('holds', time.strftime('%F %R', time.gmtime()))";
  EXPECT_EQ(run_python(script).record.beliefs.at(0).lock, "2023-11-14 22:13");
  scenario.programs.start_date = std::string("2031-02-03 06:30+02:00");
  EXPECT_EQ(run_python(script).record.beliefs.at(0).lock, "2031-02-03 04:30");
}

TEST(StartDate, IsReadInCommonFormsAndRefusedOtherwise) {
  for (const char* text :
       {"2001-09-09T01:46:40Z", "2001-09-09 01:46:40", "2001-09-09T03:46:40+02:00"}) {
    EXPECT_EQ(workers::parse_start_date(text).value_or(0s), 1'000'000'000s) << text;
  }
  for (const char* text :
       {"", "tomorrow", "2030-02-30", "1960-01-01", "9999-01-01", "01/02/2030"}) {
    EXPECT_FALSE(workers::parse_start_date(text)) << text;
  }
}

TEST(StartDate, NowBecomesAFixedDate) {
  const std::string date = workers::resolve_start_date("now");
  EXPECT_TRUE(workers::parse_start_date(date));
  EXPECT_EQ(workers::resolve_start_date(date), date);
}

}  // namespace
}  // namespace lockstep
