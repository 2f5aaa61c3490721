#pragma once
// Generates scenarios that cover every lock, workload and fault, for comparing two builds.

#include <array>
#include <string>

#include "backends/backend.hpp"
#include "harness/draw.hpp"
#include "harness/run.hpp"
#include "nemesis/fault_kind.hpp"
#include "workloads/workload.hpp"

namespace lockstep {

inline Scenario random_scenario(std::uint64_t seed) {
  constexpr std::array policies = {ResourcePolicy::none, ResourcePolicy::fence_writes,
                                   ResourcePolicy::fence_all, ResourcePolicy::compare_version};
  Random random(seed, "digests");
  DrawOptions options;
  options.base.lock = std::string(random.pick(all_backends()).name);
  const Workload& workload = random.pick(all_workloads());
  options.base.workload = std::string(workload.name);
  // A workload with readers needs a read-write lock.
  if (workload.needs_readers && !find_backend(options.base.lock)->claims.readers) {
    options.base.workload = "counter";
  }
  options.base.resource = random.pick(policies);
  options.base.clients = random.between(1, 6);
  options.base.duration = random.scale_between(200ms, 10s);
  for (const FaultKind& kind : all_fault_kinds()) {
    if (harmless_to(options.base.lock, kind.name).empty()) options.faults.emplace_back(kind.name);
    // Later kinds are left out, so that the digests can be compared with those of older builds.
    if (kind.name == "dead-thread") break;
  }
  return draw(options, seed);
}

}  // namespace lockstep
