// The source lines at both ends of a window, in each runtime.
#include <fmt/core.h>

#include "cli/input/scenario_file.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/directed/window_search.hpp"
#include "harness/run.hpp"
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

class WindowLines : public Deployments {
 protected:
  /// The line numbers, with the name of their file.
  std::string lines_of(const std::string& command) const {
    file("app/lockstep.toml", fmt::format(R"(duration = "9s"
settle = "1s"
services.cache = "redis"
app = {{ command = "{}", replicas = 2 }}
invariant = [{{ redis = "GET count", equals = 2 }}])",
                                          command));
    const std::string order = file("app/order.toml", R"(lock = "deployment"
clients = 2
duration = "9s"
programs.file = "lockstep.toml"
[order]
jobs_begin_at = [{ program = "app", sends = "INCRBY count", to = "cache-1" }]
units = [
  { node = "app", stops_before = { program = "app", sends = "SET count", to = "cache-1" } },
  { node = "app", meanwhile = true },
])");
    const nlohmann::json outcome = run_json({"run", order, "-o", path("out")});
    std::string lines;
    for (const nlohmann::json& end : outcome.at("diagnosis").at("window"))
      lines += fmt::format(
          "{}:{} ", std::filesystem::path(end.at("file").get<std::string>()).filename().string(),
          end.at("line").get<int>());
    return lines;
  }

  const std::string python = R"(import socket, time
wire = socket.create_connection(("cache", 6379))
def call(line):
    wire.sendall(line.encode() + b"\r\n")
    return wire.recv(99)[1:]
count = int(call("INCRBY count 0"))
call(f"SET count {count + 1}")
time.sleep(100)
)";
};

TEST_F(WindowLines, SLOW_InPythonTheyCallTheHelperAndTheDigestStays) {
  if (!deployment::is_installed("py-spy")) GTEST_SKIP() << "needs py-spy";
  file("app/main.py", python);
  EXPECT_EQ(lines_of("/usr/bin/python3 main.py"), "main.py:6 main.py:7 ");
  said_by({"replay", path("out"), "--export", "sarif=" + path("lockstep.sarif")});
  EXPECT_THAT(content(path("lockstep.sarif")), testing::ContainsRegex("\"startLine\": [67]"));
  EXPECT_THAT(said_by({"replay", path("out")}), testing::StartsWith("reproduced"));
}

TEST_F(WindowLines, SLOW_AReplayThatDiffersGivesNoneAndSaysWhy) {
  if (!deployment::is_installed("py-spy")) GTEST_SKIP() << "needs py-spy";
  file("app/main.py", python);
  ASSERT_EQ(lines_of("/usr/bin/python3 main.py"), "main.py:6 main.py:7 ");
  Outcome outcome = run(load_scenario(path("out/scenario.toml")).value(), {.trace = true});
  directed::FreshRuns fresh = assess::fresh_runs({});
  directed::test_cause(outcome, fresh);
  file("app/main.py", "import time; time.sleep(0.1)\n" + python);
  find_source_lines(outcome);
  const Diagnosis diagnosis = diagnose(outcome).value_or(Diagnosis{});
  EXPECT_THAT(diagnosis.source_help, testing::HasSubstr("differed"));
  for (const auto& [event, stack] : outcome.stacks) EXPECT_TRUE(stack.frames.empty());
}

TEST_F(WindowLines, SLOW_AnInstalledApplicationHasThemInItsPackage) {
  if (!deployment::is_installed("py-spy")) GTEST_SKIP() << "needs py-spy";
  std::filesystem::create_directories(path("app/site-packages"));
  file("app/site-packages/shop.py", python);
  file("app/main.py", "import sys; sys.path.append('site-packages'); import shop");
  EXPECT_EQ(lines_of("/usr/bin/python3 main.py"), "shop.py:6 shop.py:7 ");
}

TEST_F(WindowLines, NativeCodeHasThem) {
  if (!deployment::is_installed("eu-stack")) GTEST_SKIP() << "needs elfutils";
  const std::string source = file("app/main.cpp", R"(#include <netdb.h>
#include <unistd.h>
int main() {
  addrinfo* found;
  char reply[99];
  getaddrinfo("cache", "6379", nullptr, &found);
  int wire = socket(AF_INET, SOCK_STREAM, 0);
  connect(wire, found->ai_addr, found->ai_addrlen);
  write(wire, "INCRBY count 0\r\n", 16), read(wire, reply, 99);
  write(wire, reply[1] == '0' ? "SET count 1\r\n" : "SET count 2\r\n", 13), sleep(100);
})");
  ASSERT_EQ(std::system(fmt::format("g++ -g -o '{}' '{}'", path("app/main"), source).c_str()), 0);
  EXPECT_EQ(lines_of("./main"), "main.cpp:9 main.cpp:10 ");
}

TEST_F(WindowLines, SLOW_NodeHasThem) {
  if (!deployment::is_installed("node")) GTEST_SKIP() << "needs the runtime of node";
  file("app/main.js", R"(const wire = require('net').connect(6379, 'cache', async () => {
  const count = await call('INCRBY count 0');
  await call(`SET count ${+count.toString().slice(1) + 1}`);
});
const call = line => (wire.write(line + '\r\n'), require('events').once(wire, 'data'));)");
  EXPECT_EQ(lines_of("node main.js"), "main.js:2 main.js:3 ");
}

TEST_F(WindowLines, SLOW_ARequestThatBypassesTheHookOfNodeGetsNoLinesOfAnotherRequest) {
  if (!deployment::is_installed("node")) GTEST_SKIP() << "needs the runtime of node";
  file("app/main.js", R"(const connect = ready => require('net').connect(6379, 'cache', ready);
const other = connect(() => other.write('GET settings\r\n')).once('data', () => {
  const wire = connect(async () => {
    const count = await call('INCRBY count 0');
    await call(`SET count ${+count.toString().slice(1) + 1}`);
  });
  const send = line => require('fs').writeSync(wire._handle.fd, line + '\r\n');
  const call = line => (send(line), require('events').once(wire, 'data'));
});)");
  EXPECT_THAT(lines_of("node main.js"), testing::Not(testing::HasSubstr("main.js")));
}

TEST_F(WindowLines, PhpHasThem) {
  if (!deployment::is_installed("php")) GTEST_SKIP() << "needs the runtime of php";
  file("app/main.php", R"(<?php $wire = fsockopen('cache', 6379);
fwrite($wire, "INCRBY count 0\r\n");
$count = (int) substr(fgets($wire), 1) + 1;
fwrite($wire, "SET count $count\r\n");
sleep(100);)");
  EXPECT_EQ(lines_of("php main.php"), "main.php:2 main.php:4 ");
}

TEST_F(WindowLines, SLOW_TheJvmHasThem) {
  if (!deployment::is_installed("javac")) GTEST_SKIP() << "needs the runtime of javac";
  const std::string source = file("app/Main.java", R"(class Main {
  public static void main(String[] words) throws Exception {
    var wire = new java.net.Socket("cache", 6379);
    wire.getOutputStream().write("INCRBY count 0\r\n".getBytes());
    boolean first = wire.getInputStream().readNBytes(4)[1] == '0';
    wire.getOutputStream().write((first ? "SET count 1\r\n" : "SET count 2\r\n").getBytes());
    Thread.sleep(100000);
  }
})");
  ASSERT_EQ(std::system(fmt::format("javac '{}'", source).c_str()), 0);
  EXPECT_EQ(lines_of("java Main"), "Main.java:4 Main.java:6 ");
}

}  // namespace
}  // namespace lockstep
