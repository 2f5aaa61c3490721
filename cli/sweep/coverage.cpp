#include "cli/sweep/coverage.hpp"

#include <fmt/format.h>

#include "backends/backend.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep {
namespace {

std::string why_no_takeover(const Scenario& base, const Backend& backend) {
  const Settings& work = base.workload_settings;
  if (base.lock_settings.contains(backend.lease) && work.contains("patience")) {
    const Duration lease = base.lock_settings.duration(backend.lease);
    const Duration acquire_timeout = work.duration("patience");
    if (acquire_timeout < lease) {
      return fmt::format("who waits gives up after {}, before a lease of {} ends; set patience={}s",
                         to_text(acquire_timeout), to_text(lease),
                         std::chrono::ceil<std::chrono::seconds>(lease * 3).count());
    }
  }
  return "each was done with it before another came";
}

}  // namespace

std::vector<std::string> coverage_gaps(const FinishedSweep& sweep) {
  std::vector<std::string> gaps;
  const SweepResult& result = sweep.result;
  const Scenario& base = sweep.options.base;
  const Backend* backend = find_backend(base.lock);
  if (sweep.earlier > 0 || result.holds == 0 || backend == nullptr) return gaps;
  const bool has_lease = base.lock_settings.contains(backend->lease);
  if (has_lease && result.long_holds == 0) {
    gaps.emplace_back(
        "nobody held the lock for longer than its lease: no renewal was needed (a hold ends at its "
        "holder's own deadline, too)");
  }
  if (result.takeovers == 0) {
    gaps.push_back(
        "nobody took over from a holder that had lost the lock: " +
        (result.given_up > 0 ? "runs gave up before their end" : why_no_takeover(base, *backend)));
  }
  if (backend->claims.readers && result.shared_holds == 0) {
    gaps.emplace_back("nobody read: the lock was only taken for writing");
  }
  const bool lost = count_of(result, "no-lost-update").violated > 0;
  if (lost && backend->claims.guarded_store && base.resource != ResourcePolicy::same_store) {
    gaps.emplace_back("data in the lock's own store, which this lock can guard: --resource RP4");
  }
  if (uses_default_faults(sweep.options)) {
    const FaultClassNames names = default_fault_names(base);
    if (!names.left_out.empty()) {
      gaps.push_back(
          fmt::format("what locks of its kind do not bear: {}", fmt::join(names.left_out, "; ")));
    }
  }
  return gaps;
}

}  // namespace lockstep
