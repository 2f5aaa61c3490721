#pragma once
// Finds the races of an application: it records its requests, plans which of them overlap, and
// tests each batch of that plan. docs/directed-runs.md describes the method.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/directed/races/group_test.hpp"
#include "harness/worker_pool.hpp"

namespace lockstep::directed {

/// All are zero during the recording.
struct RaceProgress {
  std::uint64_t done = 0;  // in units of the plan's expected experiments
  std::uint64_t planned = 0;
  std::uint64_t tested_races = 0;
  std::uint64_t planned_races = 0;
};

/// The races that have held, by their fingerprints. Each has the entries of [accept] that it
/// needed.
using SettledRaces = std::map<std::string, std::set<std::string>>;

struct RaceOptions {
  Duration longest_stop{};
  /// Patterns for a DataFilter, or the result of accepted_entry_of.
  std::vector<std::string> accepted{};
  std::vector<Scenario> saved{};  // Their units are tried first, at each of today's statements.
  SettledRaces settled{};         // by an earlier search, so that this one need not test them
  bool has_only_saved = false;
  bool compares_data = true;  // Otherwise only the invariants count, except in a saved race.
  bool ends_at_bug = false;
  std::uint64_t shard = 0;
  std::uint64_t shards = 1;
  WorkerPool* pool = nullptr;
  std::function<Outcome(const Scenario&)> run_traced{};  // By default, findings have no trace.
  /// Several threads may call these two.
  std::function<void(const RaceProgress&)> on_progress{};
  std::function<void(const Finding&)> on_finding{};
};

/// Unless it was cut short, it does not depend on the number of threads.
struct RaceResult {
  std::uint64_t experiments = 0;
  std::uint64_t planned_races = 0;  // of this shard
  std::uint64_t tested_races = 0;
  std::uint64_t earlier_races = 0;  // Of the tested ones, so many were in RaceOptions::settled.
  SettledRaces settled{};
  bool was_cut_short = false;
  std::string sign_of_memory{};  // see Recording
  std::string obstacle{};        // why the requests could not be recorded, so that there is no plan
  /// Each planned overlap of this shard, and those that should have been planned.
  TestLedger ledger{};
  bool has_compared_data = true;
  std::set<std::string> used_entries{};  // those of RaceOptions::accepted that have had an effect
  std::set<std::string> not_compared{};
  std::set<std::string> unread_stores{};  // that were written, and are not accepted
  /// For each request that has succeeded, by its name.
  std::map<std::string, bool> is_writer{};
  std::set<std::string> raced{};
  std::set<std::size_t> writing_loads{};  // the numbers of those that have succeeded and written
  std::vector<Finding> findings{};        // one for each cause, with the most serious first
  /// One for each saved scenario; nothing if another shard has it.
  std::vector<std::optional<Status>> saved{};
  std::shared_ptr<const RecordedFlows> recorded{};
};

/// The requests come from a run without faults.
RaceResult find_races(const Outcome& busy, const RaceOptions& options, Experiments& fresh);

/// Adds the consequences of a race that breaks no invariant, and tries a lock over its window.
void examine_race(Finding& finding, const RecordedFlows& recorded, Experiments& fresh);

struct RaceEstimate {
  std::uint64_t races = 0;
  std::uint64_t batches = 0;
  std::uint64_t experiments = 0;
  std::uint64_t recorded_units = 0;  // that were run to make this estimate
  std::string obstacle{};
};

/// It makes only the recording.
RaceEstimate estimate_races(const Outcome& busy, const RaceOptions& options, Experiments& fresh);

}  // namespace lockstep::directed
