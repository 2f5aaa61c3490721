#include "harness/isolation/child_process.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdio>
#include <string>

#include "harness/contained.hpp"
#include "harness/isolation/divergence.hpp"
#include "harness/isolation/packet.hpp"
#include "harness/run.hpp"

namespace lockstep {

std::mutex& one_fork_at_a_time() {
  static std::mutex one_at_a_time;
  static const std::string made_once = [] {
    Scenario scenario;
    scenario.duration = 1s;
    fill_defaults(scenario);
    const Outcome outcome = run(scenario);
    return packed(outcome) + difference_between_runs(scenario, outcome, default_events);
  }();
  return one_at_a_time;
}

std::uint64_t mapped_now() {
  std::uint64_t pages = 0;
  if (std::FILE* file = std::fopen("/proc/self/statm", "r")) {
    unsigned long long first = 0;
    if (std::fscanf(file, "%llu", &first) == 1) pages = first;
    std::fclose(file);
  }
  return pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

void limit(int what, std::uint64_t most) {
  rlimit limits{};
  limits.rlim_cur = most;
  limits.rlim_max = most;
  setrlimit(static_cast<__rlimit_resource>(what), &limits);
}

}  // namespace lockstep
