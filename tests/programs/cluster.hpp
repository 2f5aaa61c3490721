#pragma once
// A test setup: a World of real programs that records their output and exit statuses.

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "programs/program.hpp"
#include "sim/world.hpp"
#include "tests/programs/host_support.hpp"

namespace lockstep::programs {

constexpr Duration start_date = 1'700'000'000s;

/// Every message takes a millisecond.
inline sim::World::Options quick_network(std::uint64_t seed = 1) {
  sim::World::Options options;
  options.seed = seed;
  options.network.latency_min = options.network.latency_max = 1ms;
  return options;
}

class Cluster {
 public:
  explicit Cluster(const sim::World::Options& options = quick_network()) : world(options) {
    run.on_line = [this](const Line& line) { output[line.env.name()].push_back(line.text); };
  }

  /// Adds a node that runs the command. Each exit status is appended to `ended`.
  sim::Node& add(const std::string& name, std::vector<std::string> words) {
    Program program;
    program.argv = std::move(words);
    program.may_be_copied = true;  // only in a run with Run::attempt
    program.environment = {"PATH=/usr/bin:/bin", "LANG=C.UTF-8", "PYTHONUNBUFFERED=1",
                           "PYTHONDONTWRITEBYTECODE=1", "NODE=" + name};
    // NOLINTNEXTLINE(cppcoreguidelines-avoid-capturing-lambda-coroutines): the node owns the lambda
    const auto main = [this, name, program](Env& env) -> Task<void> {
      const Result<ExitStatus> ending = co_await run_program(env, run, program);
      ended[name].push_back(ending ? ending->describe() : "undecided");
    };
    sim::Node& node = world.add(name, main, start_date);
    run.add_host({name, node.id(), {}});
    return node;
  }
  /// Adds a node that runs tests/support/witness with these steps.
  sim::Node& add_witness(const std::string& name, std::vector<std::string> steps) {
    steps.insert(steps.begin(), LOCKSTEP_WITNESS);
    return add(name, std::move(steps));
  }

  Run run;
  std::map<std::string, std::vector<std::string>> output;
  std::map<std::string, std::vector<std::string>> ended;
  sim::World world;
};

}  // namespace lockstep::programs
