#pragma once
// The tests that a published lock library gets: one against its server, and one against a cluster.

#include <cstdint>
#include <optional>
#include <vector>

#include "cli/libraries/columns.hpp"
#include "engine/test/test_job.hpp"
#include "programs/deployment/library.hpp"

namespace lockstep {

using FaultColumns = std::vector<const FaultColumn*>;

/// The test of all given columns but the failover; none if there is no such column.
std::optional<TestJob> server_job(const deployment::Library& library, const FaultColumns& columns,
                                  std::uint64_t seed);
/// None if the columns lack the failover, or if the library's service has no cluster.
std::optional<TestJob> failover_job(const deployment::Library& library, const FaultColumns& columns,
                                    std::uint64_t seed);

}  // namespace lockstep
