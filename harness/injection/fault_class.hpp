#pragma once
// The fault classes of the matrix (docs/verdicts.md, "The matrix"). Each one injects a targeted
// fault. Random timing misses windows of a few milliseconds, so the faults wait for protocol steps.

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/fault_table.hpp"
#include "core/outcome.hpp"
#include "core/random.hpp"

namespace lockstep {

struct Backend;

/// The correct locks that keep their guarantees under a fault class.
enum class ToleratedBy : std::uint8_t {
  all_locks,  // every correct lock
  /// Locks that survive the loss of any one server: consensus groups, synchronous standbys, and
  /// quorums of independent servers.
  redundant_locks,
  consensus_groups,  // locks on a consensus group
  nobody
};

/// Changes a fault-free Scenario so that a fault is likely to occur while the lock is held.
using Aim = void (*)(Scenario& scenario, const Backend& backend, Random& random);

struct FaultClass {
  std::string_view name;     // of its column in the matrix, such as "small-drift"
  std::string_view summary;  // one line
  Aim aim = nullptr;
  /// Whether the fault occurred while the lock was held. If not, the run tested nothing.
  bool (*met)(const Outcome& outcome) = nullptr;
  FaultId fault = FaultId::contention;  // Its name selects the column too.
  ToleratedBy tolerated_by = ToleratedBy::all_locks;
  std::string_view form{};  // tells apart the classes of one fault: "small"
};

const std::vector<FaultClass>& all_fault_classes();
/// Returns null if the name is unknown.
const FaultClass* find_fault_class(std::string_view name);

/// Conditions that some runs need in addition to their fault.
struct RunConditions {
  bool unequal_leases = false;      // every second client has a shorter lease and less work
  bool clocks_apart = false;        // the clients' wall clocks differ from the start
  std::string workload{};           // replaces the default; takes several locks in any order
  bool begin_together = false;      // all clients acquire at once on an empty server
  std::optional<Duration> lease{};  // if empty, the lease varies with the seed
  /// Sets the user's fixed values before the fault is injected. If empty, all values may vary.
  std::function<void(Scenario& scenario)> given{};
};

/// Returns the Scenario for one seed of a matrix cell, which is a lock under a fault class. This is
/// a pure function. The ratio of lease to latency varies with the seed over two orders of
/// magnitude.
Scenario aimed_scenario(const Backend& backend, const FaultClass& fault_class,
                        ResourcePolicy resource, std::uint64_t seed,
                        const RunConditions& circumstances = {});

}  // namespace lockstep
