// The waits of replicas that print no `wants` lines.
#include "core/scenario.hpp"
#include "harness/run.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

/// app-1 does a job, and leaves its key as a marker. app-2 polls that key until it crashes.
const std::string finished_job = R"py(
import os, socket, time
def call(command):
    with socket.create_connection(("cache", 6379)) as wire:
        wire.sendall(command.encode() + b"\r\n")
        return wire.recv(99).decode().strip()
def acquire():
    while call("SET job 1 NX") != "+OK": time.sleep(0.5)
if os.environ["LOCKSTEP_NODE"] == "app-1":
    acquire()
    print('{"holds": "job"}\n{"releases": "job"}', flush=True)
elif call("INCR starts") == ":1" or POLLS_AFTER_RESTART:
    time.sleep(0.5)
    acquire()
time.sleep(999)
)py";

class LearnedWaits : public Deployments {
 protected:
  Status progress_after_crash(const std::string& code) const {
    file("app/main.py", code);
    const deployment::DeploymentSource source{R"(
duration = "3s"
services.cache = "redis"
app = { command = "/usr/bin/python3 -S main.py", replicas = 2 }
)",
                                              path("app")};
    Scenario scenario =
        deployment::scenario_of(*deployment::load_deployment(source).value(), source, "test");
    scenario.programs.attempts["job"] = {};
    // This keeps the run going until the restarted replica has had time to ask for the lock.
    scenario.programs.turns = LockTurns::repeated;
    scenario.faults = {{.kind = "crash", .targets = {"app-2"}, .when = {.at = WorldTime(2500ms)}}};
    fill_defaults(scenario);
    const Outcome outcome = run(scenario);
    EXPECT_EQ(outcome.record.beliefs.size(), 1U);
    return std::ranges::find(outcome.verdicts, "deadlock-freedom", &Verdict::property)->status;
  }
};

TEST_F(LearnedWaits, EndWithTheProcessThatCrashed) {
  EXPECT_NE(progress_after_crash("POLLS_AFTER_RESTART = False" + finished_job), Status::violated);
  EXPECT_EQ(progress_after_crash("POLLS_AFTER_RESTART = True" + finished_job), Status::violated);
}

}  // namespace
}  // namespace lockstep
