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

std::mutex& fork_mutex() {
  static std::mutex mutex;
  static const std::string warm_up = [] {
    Scenario scenario;
    scenario.duration = 1s;
    fill_defaults(scenario);
    const Outcome outcome = run(scenario);
    return packed(outcome) + difference_between_runs(scenario, outcome, default_events);
  }();
  return mutex;
}

std::uint64_t mapped_bytes() {
  std::uint64_t pages = 0;
  if (std::FILE* file = std::fopen("/proc/self/statm", "r")) {
    unsigned long long first = 0;
    if (std::fscanf(file, "%llu", &first) == 1) pages = first;
    std::fclose(file);
  }
  return pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

void set_resource_limit(int resource, std::uint64_t value) {
  rlimit limits{};
  limits.rlim_cur = value;
  limits.rlim_max = value;
  setrlimit(static_cast<__rlimit_resource>(resource), &limits);
}

}  // namespace lockstep
