#pragma once
// Runs the rounds of a plan on several threads.

#include <functional>
#include <optional>

#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/contained.hpp"
#include "harness/worker_pool.hpp"

namespace lockstep::assess {

struct SearchProgress {
  std::uint64_t runs = 0;
  /// Of the faults, in units of about one short run. Both are zero during the observation.
  std::uint64_t work_done = 0;
  std::uint64_t work_planned = 0;
  bool is_new_round = false;
  std::string_view fault{};     // of the run that began last
  std::string program_error{};  // of the latest run
};

/// A bug of real programs that the result will have, with what is known so far.
struct EarlyBug {
  FailedTrial failed;
  TestEvidence evidence;
  LockType type;
  bool is_kept = false;  // The result has this very run, unless a later one shows more damage.
};

struct SearchOptions {
  /// Decides the number of a model's runs, so that a fast machine reports the same on every call.
  Duration budget{};
  /// The least number of runs. With it, the search ends soon after the first bug.
  std::optional<std::uint64_t> runs{};
  Bounds bounds{};
  /// This search makes every `shards`-th trial of a round, and all probes.
  std::uint64_t shard = 0;
  std::uint64_t shards = 1;
  /// Called by all threads, also during runs. Once it has returned true, it must keep doing so.
  std::function<bool()> should_stop{};
  /// Called by one thread at a time, when a round begins, and before and after each run.
  std::function<void(const SearchProgress&, const std::optional<Symptom>&)> on_progress{};
  /// It may be called again for the same bug, also by several threads at once. It may make runs.
  std::function<void(const EarlyBug&)> on_bug{};
};

/// The result does not depend on the number of workers, unless `should_stop` ends the search.
Findings search(Plan& plan, const SearchOptions& options, WorkerPool& pool);

}  // namespace lockstep::assess
