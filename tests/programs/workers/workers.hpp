#pragma once
// Programs as clients of a run, for tests.

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>

#include "checker/check_result.hpp"
#include "harness/run.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep {

/// Runs a script as the program of two clients.
class Workers : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    static const bool known = (add_worker_lock(), true);
    (void)known;
  }
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    scenario.lock = scenario.workload = worker_lock;
    scenario.clients = 2;
    scenario.programs.services = {"none"};
  }

  Outcome run_script(const std::string& text) {
    const std::string file = own_file();
    std::ofstream(file) << text;
    return run_program("sh " + file);
  }
  /// Runs Python after some definitions: `say("holds")` prints a line about the lock "job",
  /// `get()` and `put(n)` use the resource, and `redis("GET", "key")` sends one command.
  Outcome run_python(const std::string& text) {
    const std::string file = own_file();
    std::ofstream(file) << R"(
import json, os, socket, sys, threading, time
me = os.environ["LOCKSTEP_NODE"]
def say(word, lock="job", **more):
    os.write(1, json.dumps({word: lock, **more}).encode() + b"\n")
def ask(host, port, request, timeout=None):
    with socket.create_connection((host, port), timeout) as wire:
        wire.sendall(request.encode())
        return wire.recv(999).decode().split()[-1]
def get(name="n"):
    return int(ask("resource", 80, f"GET /{name} HTTP/1.1\r\n\r\n"))
def put(value, name="n", head="", timeout=None):
    size = f"Content-Length: {len(str(value))}"
    ask("resource", 80, f"PUT /{name} HTTP/1.1\r\n{head}{size}\r\n\r\n{value}", timeout)
def redis(*words):
    bulk = "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)
    return ask("redis", 6379, f"*{len(words)}\r\n{bulk}")
def acquire(key, *ttl):
    while redis("SET", key, me, "NX", *ttl) != "+OK":
        time.sleep(0.5)
def in_threads(work, *arguments):
    threads = [threading.Thread(target=work, args=[one]) for one in arguments]
    [thread.start() for thread in threads]
    [thread.join() for thread in threads]
)" << text;
    return run_program("/usr/bin/python3 -S " + file);
  }
  static std::string_view result(const Outcome& outcome, const std::string& property) {
    return name_of(check_result(verdict(outcome, property)));
  }
  static std::string own_file() {
    std::string name = testing::UnitTest::GetInstance()->current_test_info()->name();
    std::replace(name.begin(), name.end(), '/', '-');
    // Python lists the script's directory, so the files of other tests would change its run.
    const std::string directory = testing::TempDir() + name + ".d";
    std::filesystem::create_directories(directory);
    return directory + "/script";
  }
  Outcome run_program(const std::string& command) {
    scenario.programs.command = command;
    fill_defaults(scenario);
    return run(scenario);
  }
  static Verdict verdict(const Outcome& outcome, const std::string& property) {
    for (const Verdict& each : outcome.verdicts) {
      if (each.property == property) return each;
    }
    ADD_FAILURE() << "no verdict on " << property;
    return {};
  }

  Scenario scenario;
};

}  // namespace lockstep
