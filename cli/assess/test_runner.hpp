#pragma once
// Carries out `lockstep test` within its budget: searches, and then shrinks and explains.

#include <vector>

#include "cli/assess/test_job.hpp"
#include "cli/support/terminal.hpp"
#include "core/outcome.hpp"
#include "harness/assess/status/findings.hpp"
#include "reports/assess/test_report.hpp"

namespace lockstep {

struct FinishedTest {
  reports::TestReport report;
  std::vector<Outcome> runs;  // the shrunk run of each finding; empty for a note
  ExitCode code{};
  std::vector<std::vector<assess::Condition>> conditions{};  // of the trial of each finding
  assess::Findings search{};                                 // before shrinking
};

ExitCode exit_code_of(TestStatus status);

FinishedTest run_test(const TestJob& job, Terminal& terminal);

}  // namespace lockstep
