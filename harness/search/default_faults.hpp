#pragma once
// The default fault set, which a sweep uses if the user names no faults. Each seed injects one
// fault that a correct lock tolerates, targeted as in the matrix. So every violation is a bug in
// the lock, and the report can list the faults that were not tested.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "harness/draw.hpp"
#include "harness/injection/fault_class.hpp"

namespace lockstep {

/// The name of the default fault set in a list of faults.
inline constexpr std::string_view default_faults_name = "default";

/// Whether the options select the default fault set.
bool uses_default_faults(const DrawOptions& options);

/// Whether the default fault set applies: the lock is simulated and has a lease setting.
bool supports_default_faults(const Scenario& base);
/// The fault kinds to choose from at random if the default fault set does not apply.
std::vector<std::string> fallback_faults(const Scenario& base);

/// Generates the scenario for one seed. Values in DrawOptions::given are copied from the base.
Scenario default_fault_scenario(const DrawOptions& options, std::uint64_t seed);

/// Whether a correct lock of this type keeps its guarantees under a fault class.
bool tolerates(const Backend& backend, const FaultClass& fault_class);
/// The resource policies that the lock can be used with.
std::vector<ResourcePolicy> supported_resources(const Backend& backend);

/// What default_fault_scenario() chooses at random.
struct RunShape {
  std::string workload{};
  ResourcePolicy resource = ResourcePolicy::none;
  bool begin_together = false;
  bool long_work = false;
  std::optional<Duration> lease{};  // if empty, the lease varies with the seed
  std::vector<Aim> aims{};          // at least one
};

/// Like default_fault_scenario(), with the caller's choices. DrawOptions::given overrides them.
Scenario scenario_with_shape(const DrawOptions& options, const RunShape& shape, std::uint64_t seed);

/// Whether the run's fault affected a hold. Some classes, such as long work, inject no Fault.
bool default_fault_affected_hold(const Outcome& outcome);

/// The summaries of the fault classes that are tested for a lock, and of those that are left out.
struct FaultClassNames {
  std::vector<std::string_view> tried;
  std::vector<std::string_view> left_out;
};
FaultClassNames default_fault_names(const Scenario& base);

}  // namespace lockstep
