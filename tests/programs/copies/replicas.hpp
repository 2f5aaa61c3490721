#pragma once
// Runs of two replicas and an echo server, with and without copies.

#include <gmock/gmock.h>

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "programs/copies/copy_store.hpp"
#include "tests/programs/cluster.hpp"

namespace lockstep::programs {

struct ReplicaRun {
  std::uint64_t digest = 0;
  std::map<std::string, std::vector<std::string>> output;
  std::size_t copies = 0;
  int attempts = 0;
};

struct Replicas {
  using Faults = std::function<void(sim::World& world)>;

  std::vector<std::string> command;
  std::uint64_t seed = 1;
  std::vector<std::string> server{"/usr/bin/python3", "-Sc", R"(
import _thread, socket
def echo(client):
  while client.send(client.recv(99)): pass
s = socket.create_server(("", 7000))
while True: _thread.start_new_thread(echo, s.accept()[:1]))"};

  ReplicaRun run(StartMode mode, const Faults& faults = {}) const {
    RunAttempt attempt;
    for (int attempts = 1;; ++attempts) {
      const std::size_t before = copies();
      Cluster cluster(quick_network(seed));
      cluster.run.attempt = &attempt;
      cluster.run.start_mode = mode;
      cluster.run.previews_calls = cluster.run.awaits_load = true;
      cluster.add("echo", server);
      for (const char* name : {"ann", "bob"}) cluster.add(name, command);
      cluster.world.call_at(WorldTime(3s), [&] { cluster.run.on_load_begins(); });
      if (faults) faults(cluster.world);
      cluster.world.run_until(WorldTime(12s));
      if (std::exchange(attempt.must_start_over, false)) continue;
      EXPECT_EQ(cluster.run.undecided(), "");
      return {cluster.world.digest().value(), cluster.output, copies() - before, attempts};
    }
  }

  /// Returns a run that may use the copies of earlier ones, which must equal a fresh run.
  ReplicaRun compare(const Faults& faults = {}) const {
    const ReplicaRun fresh = run(StartMode::fresh, faults);
    ReplicaRun copied = run(StartMode::may_copy, faults);
    EXPECT_EQ(fresh.copies, 0u);
    EXPECT_EQ(copied.output, fresh.output);
    EXPECT_EQ(copied.digest, fresh.digest) << "seed " << seed;
    return copied;
  }

  /// The same, after a run that records both replicas.
  ReplicaRun record_and_compare() const {
    const ReplicaRun recorded = run(StartMode::may_copy);
    ReplicaRun copied = compare();
    EXPECT_EQ(recorded.digest, copied.digest);
    return copied;
  }

  static std::size_t copies() {
    auto all = CopyStore::instance().statistics();
    return all["ann"].copies + all["bob"].copies;
  }
  static std::string obstacle() { return CopyStore::instance().statistics()["ann"].obstacle; }
};

class CopiedProgram : public testing::Test {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    LOCKSTEP_NEEDS_A_DISK();
#ifndef __x86_64__
    GTEST_SKIP() << "copies need an x86-64 CPU";
#endif
    if (!missing_host_feature().empty()) GTEST_SKIP() << missing_host_feature();
    if (::access("/usr/bin/python3", X_OK) != 0) GTEST_SKIP() << "needs Debian's python3";
    CopyStore::instance().keeps_every_checkpoint = true;
  }
};

}  // namespace lockstep::programs
