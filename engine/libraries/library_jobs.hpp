#pragma once
// The tests that a published lock library gets: one against its server, and one against a cluster.

#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "engine/test/test_runner.hpp"
#include "programs/deployment/library.hpp"

namespace lockstep {

struct LibraryJob {
  bool is_failover = false;  // Otherwise it tests `faults` against the library's server.
  std::set<FaultId> faults{};
  bool has_all_faults = false;
  bool shows_reports = true;  // Otherwise only the library's row is shown.
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 1;
  unsigned workers = 0;
  std::chrono::steady_clock::time_point end = std::chrono::steady_clock::time_point::max();
  std::function<std::string(std::uint64_t seed)> command{};  // that repeats one test
};

TestJob server_job(const deployment::Library& library, const LibraryJob& wanted,
                   std::uint64_t seed);
/// The library's service must have a cluster.
TestJob failover_job(const deployment::Library& library, std::uint64_t seed);

/// Makes a test for each seed, but none of a failover if the library's service has no cluster.
/// Returns false if an interrupt or the end has cut a test short.
bool test_library(const deployment::Library& library, const LibraryJob& job, JobObserver& observer,
                  const std::function<void(FinishedTest)>& on_test);

/// Whether the fault kills a client, so that no library can react to it.
inline bool ends_program(FaultId fault) {
  return fault == FaultId::client_crash || fault == FaultId::sigterm || fault == FaultId::sigint;
}

}  // namespace lockstep
