#pragma once
// Carries out `lockstep test` within its budget: searches, and then shrinks and explains.

#include <vector>

#include "engine/job_observer.hpp"
#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/status/findings.hpp"

namespace lockstep {

struct FinishedTest {
  TestReport report;
  assess::Findings search{};     // before shrinking
  bool was_interrupted = false;  // also if the search had ended by then
};

FinishedTest run_test(const TestJob& job, JobObserver& observer);

}  // namespace lockstep
