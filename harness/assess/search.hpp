#pragma once
// Runs the rounds of a plan until one of them shows a bug, or the work for the budget is done.

#include <functional>
#include <optional>

#include "harness/assess/findings.hpp"
#include "harness/assess/plan.hpp"
#include "harness/assess/worker_pool.hpp"
#include "harness/contained.hpp"

namespace lockstep::assess {

struct SearchOptions {
  /// Decides the number of runs, so that a fast machine reports the same on every call.
  Duration budget{};
  std::optional<std::uint64_t> runs{};  // replaces that number; the last round is finished
  Bounds bounds{};
  /// Called before each run, by one thread at a time. Returns true to end the search early.
  std::function<bool(const Findings& so_far)> should_stop{};
};

/// The result does not depend on the number of workers, unless `should_stop` ends the search.
Findings search(Plan& plan, const SearchOptions& options, WorkerPool& pool);

/// Runs a scenario, and keeps the record that classify() needs.
Outcome run_trial(const Scenario& scenario, const Bounds& bounds);
/// Like run_trial(), with a trace.
Outcome run_traced(const Scenario& scenario, const Bounds& bounds);

}  // namespace lockstep::assess
