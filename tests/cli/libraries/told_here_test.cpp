// redis-py's Lock, as it is published, and redis-setpx, which tells it here: the same faults at the
// same steps come to the same in both.
#include <gtest/gtest.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/libraries/trial.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/run.hpp"
#include "programs/workers/worker_lock.hpp"
#include "tests/programs/host_support.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

constexpr Duration lease = 10s;
const std::uint64_t seeds = tests::sample_of(1, 2);

workers::Library redis_py() {
  const auto all = workers::libraries_in(LOCKSTEP_SOURCE_DIR "/data/libraries");
  return *std::ranges::find(*all, "redis-py", &workers::Library::name);
}

/// What is told here, with the work that the programs of data/libraries/ do.
Scenario told_here(Duration work) {
  Scenario scenario;
  scenario.lock = "redis-setpx";
  scenario.workload = "counter";
  scenario.clients = 2;
  scenario.duration = 50s;
  fill_defaults(scenario);
  scenario.lock_settings.put("lease", lease);
  scenario.lock_settings.put("persistence", std::string("aof"));
  scenario.lock_settings.put("appendfsync", std::string("always"));
  for (const char* name : {"work_min", "work_max"}) scenario.workload_settings.put(name, work);
  for (const char* name : {"think_min", "think_max"}) {
    scenario.workload_settings.put(name, Duration(300ms));
  }
  scenario.workload_settings.put("check", false);
  return scenario;
}

reports::LibraryResult result_of(const Scenario& scenario) {
  return cell_for_outcome(run(scenario)).result;
}

class ToldHere : public testing::Test {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    static const bool known = (add_worker_lock(), true);
    (void)known;
    library = redis_py();
    const auto missing = workers::installed(library).missing;
    if (!missing.empty()) GTEST_SKIP() << "./dev libraries installs " << missing.front();
  }
  workers::Library library;
};

TEST_F(ToldHere, EachTrialOfLibrariesEndsAsItDoesWithTheRealOne) {
  LOCKSTEP_NEEDS_A_DISK();
  for (const LibraryTrial& trial : library_trials()) {
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      Scenario told = told_here(trial.code == "work" ? 15s : 2s);
      told.seed = seed;
      Random random(seed, "library");
      trial.add_faults(told, random);
      EXPECT_EQ(result_of(told), result_of(trial_scenario(library, trial, seed)))
          << trial.code << ", seed " << seed;
    }
  }
}

/// A server that keeps as much on its disk.
std::string service_like(const Settings& told, const workers::Library& library) {
  const bool keeps_all = told.text("persistence") == "aof" && told.text("appendfsync") == "always";
  return keeps_all ? library.service
                   : "redis-server --port 6379 --protected-mode no --dir /tmp --save ''";
}

/// The same faults for the real one, with as much work. It checks nothing before it writes: what
/// waits for that waits for the end of its work.
Scenario with_the_real_one(const Scenario& told, const workers::Library& library) {
  const Duration work = told.workload_settings.duration("work_max");
  const int seconds = static_cast<int>(work / 1s) + 1;
  Scenario real;
  real.lock = real.workload = worker_lock;
  real.lock_settings.put("command", library.command(seconds));
  real.lock_settings.put("service", service_like(told.lock_settings, library));
  real.lock_settings.put("lease", lease);
  real.clients = told.clients;
  real.duration = told.duration;
  real.network = told.network;
  real.seed = told.seed;
  real.faults = told.faults;
  for (Fault& fault : real.faults) {
    if (fault.when.step != "checked") continue;
    fault.when.step = "read";
    fault.when.after += Duration(seconds * 1s) - 1ms;
  }
  fill_defaults(real);
  return real;
}

TEST_F(ToldHere, EachColumnOfTheMatrixBreaksBothOrNeither) {
  const Backend& backend = *find_backend("redis-setpx");
  for (const FaultClass& fault : all_fault_classes()) {
    if (fault.code == "Fo") continue;  // it takes replicas, which a program's service has none of
    Circumstances circumstances;
    circumstances.lease = lease;
    bool told = false;
    bool real = false;
    int tries = 0;  // with the real one, which takes a thousand times as long
    for (std::uint64_t seed = 1; seed <= 40 && tries < 4 && !(told && real); ++seed) {
      const Scenario scenario =
          aimed_scenario(backend, fault, ResourcePolicy::none, seed, circumstances);
      const bool breaks = result_of(scenario) == reports::LibraryResult::update_lost;
      told |= breaks;
      if (real || (!breaks && seed > seeds)) continue;
      tries += breaks ? 1 : 0;
      real = result_of(with_the_real_one(scenario, library)) == reports::LibraryResult::update_lost;
    }
    EXPECT_EQ(told, real) << fault.code << ": " << fault.summary;
  }
}

}  // namespace
}  // namespace lockstep
