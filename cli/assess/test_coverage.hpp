#pragma once
// What a test has covered, and whether that is enough for a pass.

#include "cli/assess/test_job.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/findings.hpp"
#include "reports/assess/test_report.hpp"

namespace lockstep {

struct SearchEnd {
  bool was_interrupted = false;
  Duration estimate{};  // of the time for the whole search; zero if there is none
  std::optional<InvariantResult> doubtful_check{};  // It failed in the control runs too.
};

/// Returns the report without its findings.
reports::TestReport coverage_report(const assess::Plan& plan, const assess::Findings& findings,
                                    const TestJob& job, const SearchEnd& end);

/// See TestReport::results. The report must have its findings and failures.
reports::ResultsByFault results_by_fault(const assess::Findings& findings,
                                         const reports::TestReport& report);

/// What to do about a load that never succeeded.
std::string remedy_for_failed_load(const LoadEvidence& load);

}  // namespace lockstep
