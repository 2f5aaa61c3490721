#include "engine/sweep/sweep_coverage.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "core/fault_table.hpp"
#include "formats/wording/plain.hpp"
#include "harness/injection/fault_class.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep {
namespace {

std::string why_no_takeover(const Scenario& base, const Backend& backend) {
  const Settings& work = base.workload_settings;
  if (base.lock_settings.contains(backend.lease) && work.contains("patience")) {
    const Duration lease = base.lock_settings.duration(backend.lease);
    const Duration acquire_timeout = work.duration("patience");
    if (acquire_timeout < lease) {
      return fmt::format("clients wait only {} for a {} lease; add --set patience={}s",
                         to_text(acquire_timeout), to_text(lease),
                         std::chrono::ceil<std::chrono::seconds>(lease * 3).count());
    }
  }
  return "every holder had finished before the next one acquired it";
}

/// Returns null for a class that the matrix does not have.
const FaultClass* class_with_summary(std::string_view summary) {
  const auto known = std::ranges::find(all_fault_classes(), summary, &FaultClass::summary);
  return known == all_fault_classes().end() ? nullptr : &*known;
}

/// The name of the class's fault, and which of its forms the class has.
std::string name_of_class(std::string_view summary) {
  const FaultClass* const known = class_with_summary(summary);
  if (known == nullptr) return std::string(summary);
  const std::string_view fault = name_of(known->fault);
  return known->form.empty() ? std::string(fault) : fmt::format("{} ({})", fault, known->form);
}

std::string listed_classes(const std::vector<std::string_view>& summaries) {
  std::vector<std::string> names;
  std::ranges::transform(summaries, std::back_inserter(names), name_of_class);
  return listed(names);
}

/// The faults that the default set leaves out, except the one that changes the lock's servers.
std::vector<std::string_view> kinds_beyond_default(const Scenario& base) {
  std::vector<std::string_view> names;
  for (const std::string_view summary : default_fault_names(base).left_out)
    names.push_back(name_of(class_with_summary(summary)->fault));
  std::erase(names, name_of(FaultId::failover));
  return names;
}

}  // namespace

std::vector<std::string> coverage_gaps(const FinishedSweep& sweep) {
  std::vector<std::string> gaps;
  const SweepResult& result = sweep.result;
  const Scenario& base = sweep.options.base;
  const Backend* backend = find_backend(base.lock);
  if (sweep.earlier > 0 || result.holds == 0 || backend == nullptr) return gaps;
  if (uses_default_faults(sweep.options)) {
    const FaultClassNames names = default_fault_names(base);
    if (!names.left_out.empty()) {
      gaps.push_back(listed_classes(names.left_out) + " (not tolerated by this type of lock)");
    }
  }
  const bool has_lease = base.lock_settings.contains(backend->lease);
  if (has_lease && result.long_holds == 0) {
    gaps.emplace_back("lease renewal (no client held the lock for longer than its lease)");
  }
  if (result.takeovers == 0) {
    gaps.push_back(fmt::format(
        "takeover of a lost lock ({})",
        result.given_up > 0 ? "runs gave up before their end" : why_no_takeover(base, *backend)));
  }
  if (backend->claims.readers && result.shared_holds == 0) {
    gaps.emplace_back("read locks (clients only acquired the write lock)");
  }
  const bool lost = count_of(result, "no-lost-update").violated > 0;
  if (lost && backend->claims.guarded_store && base.resource != ResourcePolicy::same_store) {
    gaps.emplace_back("data in the same store as the lock (add --resource same-store)");
  }
  return gaps;
}

std::string tested_faults(const DrawOptions& options) {
  if (uses_default_faults(options)) return listed_classes(default_fault_names(options.base).tried);
  std::vector<std::string> sources = options.faults;
  if (!options.base.faults.empty()) sources.emplace_back("the scenario's own");
  return sources.empty() ? "runs without faults" : listed(sources) + " faults";
}

std::string untried_faults(const DrawOptions& options) {
  if (uses_default_faults(options)) return "";
  return options.faults.empty() && options.base.faults.empty() ? "any fault" : "other faults";
}

std::string next_steps(const FinishedSweep& sweep) {
  const DrawOptions& options = sweep.options;
  std::string steps = fmt::format("To search longer, use --runs {}.", sweep.result.runs * 10);
  if (uses_default_faults(options)) {
    const std::vector<std::string_view> kinds = kinds_beyond_default(options.base);
    if (!kinds.empty()) {
      steps += fmt::format(" To test more faults, use --faults {}.", fmt::join(kinds, ","));
    }
  } else if (options.faults != fallback_faults(options.base)) {
    steps += " To test the default faults, use --faults default.";
  }
  return steps;
}

}  // namespace lockstep
