// Freezing a run, saving its logs, and reading the stacks of its programs.
#include <fmt/core.h>

#include "programs/debug/stack_formats.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// Each replica adds one to a counter without a lock, after 1.5 s.
constexpr const char* racing_worker = R"(import os, socket, time
wire = socket.create_connection(("cache", 6379))
def call(line):
    wire.sendall(line.encode() + b"\r\n")
    return wire.recv(999).split()[-1].decode()
call("SET count 0")
for number in range(int(os.environ["LOG_LINES"])): print("line", number, "x" * 400)
open("state.db", "w").write("before")
time.sleep(1.5)
count = int(call("GET count"))
time.sleep(1.2)
call(f"SET count {count + 1}")
open("state.db", "w").write("after")
time.sleep(100)
)";

const std::string both_counted =
    "[[invariant]]\nname = \"both\"\nredis = \"GET count\"\nequals = 2\n";

class InspectedRun : public Deployments {
 protected:
  std::string saved_run(int log_lines = 0) const {
    const std::string app =
        deploy("cache = \"redis\"", racing_worker,
               fmt::format("env.PYTHONUNBUFFERED = '1'\nenv.LOG_LINES = '{}'\n{}", log_lines,
                           both_counted));
    said_by({"run", app, "-d", "4s", "-o", path("out")});
    return path("out");
  }
};

TEST_F(InspectedRun, SLOW_ASavedRunHasEveryLineOfEachNodeInFull) {
  const std::string log = content(saved_run(3000) + "/node.app-2.log");
  EXPECT_EQ(std::ranges::count(log, '\n'), 3000);
  EXPECT_THAT(log, HasSubstr("line 2999 " + std::string(400, 'x') + "\n"));
  EXPECT_THAT(content(path("out/node.cache-1.log")), HasSubstr("Ready to accept connections"));
}

TEST_F(InspectedRun, AFrozenRunShowsTheDataAndTheFilesOfThatMoment) {
  const std::string run = saved_run();
  for (const auto& [until, count, state] :
       {std::tuple("1.4s", "0", "before"), std::tuple("end", "1", "after")}) {
    const std::string folder = path(std::string("frozen-") + until);
    const nlohmann::json frozen = run_json({"replay", run, "--until", until, "--query", "GET count",
                                            "--exec", "redis-cli -h cache ping", "-o", folder});
    EXPECT_EQ(frozen.at("probes").at(0).at("output"), nlohmann::json::array({count}));
    EXPECT_EQ(frozen.at("probes").at(1).at("output"), nlohmann::json::array({"PONG"}));
    EXPECT_THAT(field_of_each(frozen.at("processes"), "node"),
                ElementsAre("app-1", "app-2", "cache-1"));
    EXPECT_EQ(content(folder + "/app-1" + path("app/state.db")), state);
  }
}

TEST_F(InspectedRun, SLOW_AStepFreezesTheRunWhenItsRequestHasBeenExecuted) {
  const std::string run = saved_run();
  const nlohmann::json steps =
      nlohmann::json::parse(content(run + "/outcome.json")).at("diagnosis").at("steps");
  const nlohmann::json frozen = run_json(
      {"replay", run, "--until", fmt::format("step:{}", steps.size()), "--query", "GET count"});
  EXPECT_EQ(frozen.at("at_ns"), steps.back().at("at_ns"));
  EXPECT_EQ(frozen.at("probes").at(0).at("output"), nlohmann::json::array({"1"}));
}

TEST_F(InspectedRun, SLOW_AWrongRequestToFreezeSaysWhatIsWrongAndWritesNothing) {
  const std::string run = saved_run();
  EXPECT_THAT(said_by({"replay", run, "--until", "soon"}), HasSubstr("not a time with a unit"));
  EXPECT_THAT(said_by({"replay", run, "--until", "step:99"}), HasSubstr("the evidence has only"));
  EXPECT_THAT(said_by({"replay", run, "--query", "PING"}), HasSubstr("add --until"));
  EXPECT_THAT(said_by({"replay", run, "--until", "1s", "-o", run}),
              HasSubstr("new or empty directory"));
  EXPECT_THAT(said_by({"replay", run, "--until", "1s", "--query", "db: PING"}),
              HasSubstr("begin the query with \"cache: \""));
}

TEST(StackFormats, OutputThatCannotBeReadGivesNoFrames) {
  for (const char* output : {"", "Error: no such process\n", "[{}]", "[1", "{\"a\": 1}"}) {
    EXPECT_THAT(programs::frames_of_py_spy(output, {}), testing::IsEmpty());
    EXPECT_THAT(programs::frames_of_rbspy(output, {}), testing::IsEmpty());
    EXPECT_THAT(programs::frames_of_eu_stack(output, {}), testing::IsEmpty());
  }
}

TEST(StackFormats, RubyFramesComeInnermostFirstAndSayThatTheirLineIsInexact) {
  EXPECT_THAT(programs::frames_of_rbspy("<main> - /a/w.rb:13\npay - /a/w.rb:6\n", {}),
              ElementsAre(SourceLine{"/a/w.rb", 6, "pay, which ends on this line"},
                          SourceLine{"/a/w.rb", 13, "<main>, which ends on this line"}));
}

TEST(StackFormats, OnlyTheSendingThreadOfPythonCounts) {
  const std::string threads = R"([
    {"os_thread_id": 2, "frames": [{"filename": "a.py", "line": 1, "name": "idle"}]},
    {"os_thread_id": 3, "frames": [{"filename": "a.py", "line": 9, "name": "pay"}]}])";
  EXPECT_THAT(programs::frames_of_py_spy(threads, {4711, 3}),
              ElementsAre(SourceLine{"a.py", 9, "pay"}));
}

}  // namespace
}  // namespace lockstep
