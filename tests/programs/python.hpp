#pragma once
// Nodes that run a few lines of Python.

#include <unistd.h>

#include <string>
#include <vector>

#include "tests/programs/cluster.hpp"

#define LOCKSTEP_NEEDS_PYTHON() \
  LOCKSTEP_NEEDS_PROGRAMS();    \
  if (::access("/usr/bin/python3", X_OK) != 0) GTEST_SKIP() << "needs Debian's python3"

namespace lockstep::programs {

/// The code can use the common modules, and `now()` for the whole seconds since its start.
inline sim::Node& add_python(Cluster& cluster, const std::string& name, const std::string& code) {
  const std::string prelude = R"(
import os, select, signal, socket, subprocess, threading, time
start = time.monotonic()
def now(): return int(time.monotonic() - start + 0.01)
)";
  return cluster.add(name, {"/usr/bin/python3", "-c", prelude + code});
}

/// What a single node prints.
inline std::vector<std::string> run_python(const std::string& code, std::uint64_t seed = 1) {
  Cluster cluster(quick_network(seed));
  add_python(cluster, "python", code);
  cluster.world.run_until(WorldTime(600s));
  EXPECT_EQ(cluster.run.undecided(), "");
  return cluster.output["python"];
}

/// For tests that need Python, and nodes with a private disk.
class PythonNodes : public testing::Test {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PYTHON();
    LOCKSTEP_NEEDS_A_DISK();
  }
};

}  // namespace lockstep::programs
