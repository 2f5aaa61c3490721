#pragma once
// Puts what a test has covered into its report.

#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/gaps.hpp"

namespace lockstep {

struct SearchEnd {
  bool was_interrupted = false;
  Duration estimate{};  // of the time for the whole search; zero if there is none
  std::optional<InvariantResult> doubtful_check{};  // It failed in the control runs too.
  bool relies_on_comparison = false;
  std::uint64_t experiments = 0;  // of the search for races
};

assess::SearchScope scope_of(const TestJob& job, const assess::Plan& plan, const SearchEnd& end);

/// Returns the report without its findings. Its ledger has the loads, locks and requested runs.
TestReport coverage_report(const assess::Plan& plan, const assess::Findings& findings,
                           const TestJob& job, const assess::SearchScope& scope);

/// See TestReport::results. The report must have its findings and failures.
ResultsByFault results_by_fault(const assess::Findings& findings, const TestReport& report);

}  // namespace lockstep
