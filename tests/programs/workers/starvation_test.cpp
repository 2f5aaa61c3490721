// A client that never gets the lock while others do, and how that differs from bad luck.
#include <gmock/gmock.h>

#include "tests/programs/workers/workers.hpp"

namespace lockstep {
namespace {

/// client-1 takes the lock again at once after each release, so that a poller never finds it free.
constexpr const char* greedy_client = R"(
while me == "client-1":
    say("wants"); acquire("job"); say("holds"); time.sleep(0.7)
    say("releases"); redis("DEL", "job")
time.sleep(0.2)
say("wants")
)";

class Starving : public Workers {
 protected:
  Verdict progress_of(const std::string& code) {
    scenario.duration = 6s;
    scenario.programs.services = {"redis"};
    return verdict(run_python(code), "deadlock-freedom");
  }
};

TEST_F(Starving, AClientThatWaitsForeverFailsAlthoughAnotherMakesProgress) {
  const Verdict progress = progress_of(std::string(greedy_client) + "time.sleep(9999)");
  EXPECT_EQ(progress.status, Status::violated);
  EXPECT_EQ(progress.breach.kind, BreachKind::starvation);
  EXPECT_THAT(progress.explanation, testing::StartsWith("client-2 never got job"));
}

TEST_F(Starving, AnUnluckyClientGetsTheLockOnceItsRivalIsStopped) {
  const Outcome outcome = [this] {
    scenario.duration = 6s;
    scenario.programs.services = {"redis"};
    return run_python(std::string(greedy_client) +
                      R"(acquire("job"); say("holds"); time.sleep(9))");
  }();
  EXPECT_EQ(result(outcome, "deadlock-freedom"), "pass");
  const Belief& last = outcome.record.beliefs.back();
  EXPECT_EQ(outcome.record.processes.at(static_cast<std::size_t>(last.process)), "client-2");
  EXPECT_THAT(outcome.program_warnings, testing::ElementsAre(testing::HasSubstr("unfair")));
  EXPECT_GT(last.from, outcome.record.healed_at);
}

}  // namespace
}  // namespace lockstep
