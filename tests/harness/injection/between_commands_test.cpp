// A fault can be aimed behind any command of a client, though its lock marks no step there.
#include <gtest/gtest.h>

#include "harness/run.hpp"

namespace lockstep {
namespace {

/// Its only client would send SETNX, EXPIRE, and DEL after its work; it dies behind one of them.
Outcome killed_behind(std::uint32_t command) {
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

/// The last that the service did before the client came back.
GrantChange last_change(const Outcome& outcome) {
  GrantChange last = GrantChange::forgotten;
  for (const ServiceEvent& event : outcome.record.service) {
    if (event.at < outcome.record.healed_at) last = event.change;
  }
  return last;
}

TEST(BetweenCommands, TheCommandBeforeArrivesAndTheNextIsNeverSent) {
  EXPECT_EQ(last_change(killed_behind(1)), GrantChange::granted);
  EXPECT_EQ(last_change(killed_behind(2)), GrantChange::expired);
}

TEST(BetweenCommands, WhatGoesToTheResourceIsNotCounted) {
  EXPECT_EQ(last_change(killed_behind(3)), GrantChange::released);
}

}  // namespace
}  // namespace lockstep
