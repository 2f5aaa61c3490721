// Compares redis-py's published Lock with redis-setpx, its built-in model. The same faults at the
// same steps must give the same result in both.
#include <gtest/gtest.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "cli/libraries/cells.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/run.hpp"
#include "programs/deployment/library.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "tests/programs/host_support.hpp"
#include "tests/support/sample.hpp"

namespace lockstep {
namespace {

constexpr Duration lease = 10s;
const std::uint64_t seeds = tests::sample_of(1, 2);

/// Like the model, this program does not check the lock before it writes.
deployment::Library redis_py() {
  const auto all = deployment::load_libraries(LOCKSTEP_SOURCE_DIR "/tests/cli/libraries/programs");
  return *std::ranges::find(*all, "redis-py", &deployment::Library::name);
}

reports::LibraryResult result_of(const Scenario& scenario) {
  return cell_for_outcome(run(scenario)).result;
}

class RedisPyModel : public testing::Test {
 protected:
  void SetUp() override {
    LOCKSTEP_NEEDS_PROGRAMS();
    static const bool known = (add_worker_lock(), true);
    (void)known;
    library = redis_py();
    const auto missing = deployment::installed(library).missing;
    if (!missing.empty()) GTEST_SKIP() << "./dev libraries installs " << missing.front();
  }
  deployment::Library library;
};

/// The command for a real server with the same persistence as the model.
std::string service_like(const Settings& model, const deployment::Library& library) {
  const bool keeps_all =
      model.text("persistence") == "aof" && model.text("appendfsync") == "always";
  return keeps_all ? library.service
                   : "redis-server --port 6379 --protected-mode no --dir /tmp --save ''";
}

/// The same faults and work for the real library. It does not check the lock before it writes, so a
/// fault at the step "checked" moves to the end of its work.
Scenario real_scenario(const Scenario& model, const deployment::Library& library) {
  const Duration work = model.workload_settings.duration("work_max");
  const int seconds = static_cast<int>(work / 1s) + 1;
  Scenario real;
  real.lock = real.workload = worker_lock;
  real.programs.command = library.command(seconds);
  real.programs.services = {service_like(model.lock_settings, library)};
  real.lock_settings.put("lease", lease);
  real.clients = model.clients;
  real.duration = model.duration;
  real.network = model.network;
  real.seed = model.seed;
  real.faults = model.faults;
  for (Fault& fault : real.faults) {
    if (fault.when.step != "checked") continue;
    fault.when.step = "read";
    fault.when.after += Duration(seconds * 1s) - 1ms;
  }
  fill_defaults(real);
  return real;
}

TEST_F(RedisPyModel, SLOW_EachColumnOfTheMatrixBreaksBothOrNeither) {
  const Backend& backend = *find_backend("redis-setpx");
  for (const FaultClass& fault : all_fault_classes()) {
    if (fault.name == "failover") continue;  // a program's service has no replicas
    RunConditions circumstances;
    circumstances.lease = lease;
    bool model_breaks = false;
    bool real = false;
    int tries = 0;  // limited, because a real run takes a thousand times as long
    for (std::uint64_t seed = 1; seed <= 40 && tries < 4 && !(model_breaks && real); ++seed) {
      const Scenario scenario =
          aimed_scenario(backend, fault, ResourcePolicy::none, seed, circumstances);
      const bool breaks = result_of(scenario) == reports::LibraryResult::update_lost;
      model_breaks |= breaks;
      if (real || (!breaks && seed > seeds)) continue;
      tries += breaks ? 1 : 0;
      real = result_of(real_scenario(scenario, library)) == reports::LibraryResult::update_lost;
    }
    EXPECT_EQ(model_breaks, real) << fault.name << ": " << fault.summary;
  }
}

}  // namespace
}  // namespace lockstep
