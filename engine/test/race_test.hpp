#pragma once
// The part of `lockstep test` that lets the requests of an application overlap at each statement.

#include <string>
#include <vector>

#include "engine/test/race_cache.hpp"
#include "engine/test/test_job.hpp"
#include "engine/test/test_progress.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/directed/races/race_search.hpp"

namespace lockstep {

/// Without the saved findings, the threads and the callbacks.
directed::RaceOptions race_options_of(const TestJob& job, const assess::LockType& type,
                                      bool has_invariants);

/// What the search for races has done, or why it has not run.
struct TestedRaces {
  directed::RaceOptions options{};
  bool has_requests = false;   // and nothing makes a further search useless
  bool is_only_check = false;  // The target has no invariant and no lock.
  bool accepts_all = false;
  bool is_incremental = false;  // Its earlier races are those of other files.
  bool has_run = false;
  bool has_result = false;
  bool has_bug = false;
  bool lacks_cause = false;  // of some finding
  directed::RaceResult result{};
  std::vector<Gap> gaps{};
};

TestedRaces races_before_search(const TestJob& job, const assess::Findings& findings,
                                const assess::LockType& type);

/// Does nothing unless the application has a load, and the search for faults has found no bug.
void search_races(TestedRaces& races, const TestJob& job, const assess::Findings& findings,
                  const RaceCache& cache, WorkerPool& pool, TestProgress& progress);

/// Explains the findings, and removes them from `races`.
std::vector<Finding> take_findings(TestedRaces& races, const TestJob& job,
                                   const assess::LockType& type, WorkerPool& pool);

}  // namespace lockstep
