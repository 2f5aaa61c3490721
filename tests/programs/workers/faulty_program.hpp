#pragma once
// One Python program with the simulated Redis, under one fault.

#include <gmock/gmock.h>

#include "tests/programs/workers/workers.hpp"

namespace lockstep {

class FaultyProgram : public Workers {
 protected:
  /// Runs the script with the fault, twice, and returns the lines that it printed.
  std::vector<std::string> lines_of(const Fault& fault, const std::string& script) {
    scenario.clients = 1;
    scenario.duration = 20s;
    scenario.programs.services = {"redis"};
    scenario.faults = {fault};
    const Outcome first = run_python(R"(
import signal
def log(text):
    os.write(1, text.encode() + b"\n")
def connect():
    return socket.create_connection(("redis", 6379))
def call(wire, line):
    wire.sendall(line.encode() + b"\r\n")
    return wire.recv(9999).decode().strip()
)" + script);
    EXPECT_THAT(problems_of(scenario), testing::IsEmpty());
    outcome = run(scenario, {.trace = true});
    EXPECT_EQ(outcome.digest, first.digest);
    EXPECT_THAT(outcome.program_errors, testing::IsEmpty());
    std::vector<std::string> lines;
    for (const TraceEntry& entry : outcome.trace.entries) {
      if (entry.kind == TraceKind::note) lines.push_back(entry.text);
    }
    return lines;
  }

  static Fault at_grant(const std::string& kind, const std::string& target = "self") {
    return {.kind = kind, .targets = {target}, .when = {.step = "granted"}};
  }

  Outcome outcome;
};

}  // namespace lockstep
