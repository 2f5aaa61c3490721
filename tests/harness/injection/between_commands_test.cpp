// A fault can be injected after any command of a client, even if the lock marks no step there.
#include <gtest/gtest.h>

#include "harness/run.hpp"

namespace lockstep {
namespace {

/// The only client would send SETNX, EXPIRE and later DEL. It crashes after the given command.
Outcome crash_after_command(std::uint32_t command) {
  Scenario scenario;
  scenario.lock = "redis-setnx-expire";
  scenario.clients = 1;
  fill_defaults(scenario);
  Fault fault;
  fault.kind = "crash";
  fault.targets = {"self"};
  fault.when.step = std::string(command_step);
  fault.when.occurrence = command;
  scenario.faults = {fault};
  EXPECT_TRUE(problems_of(scenario).empty());
  return run(scenario);
}

/// Returns the service's last event before the client restarted.
GrantChange last_change(const Outcome& outcome) {
  GrantChange last = GrantChange::forgotten;
  for (const ServiceEvent& event : outcome.record.service) {
    if (event.at < outcome.record.healed_at) last = event.change;
  }
  return last;
}

TEST(BetweenCommands, TheCommandBeforeArrivesAndTheNextIsNeverSent) {
  EXPECT_EQ(last_change(crash_after_command(1)), GrantChange::granted);
  EXPECT_EQ(last_change(crash_after_command(2)), GrantChange::expired);
}

TEST(BetweenCommands, RequestsToTheResourceAreNotCounted) {
  EXPECT_EQ(last_change(crash_after_command(3)), GrantChange::released);
}

}  // namespace
}  // namespace lockstep
