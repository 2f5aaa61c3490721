#pragma once
// Makes one run of real programs without faults, and estimates the size of their whole test.

#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "engine/job_observer.hpp"
#include "engine/test/test_job.hpp"

namespace lockstep {

struct DryRun {
  Outcome outcome;  // with a trace
  Duration wall{};  // of that run
  RecordingNotes recording{};
  std::vector<std::string> estimate{};
  std::string problem{};  // why a test would have no result; empty if nothing shows that
};

DryRun dry_run(const TestJob& typed, JobObserver& observer);

}  // namespace lockstep
