#pragma once
// Carries out `lockstep test` within its budget: searches, and then shrinks and explains.

#include <vector>

#include "cli/support/terminal.hpp"
#include "core/outcome.hpp"
#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/status/findings.hpp"

namespace lockstep {

struct FinishedTest {
  TestReport report;
  ExitCode code{};
  assess::Findings search{};  // before shrinking
};

ExitCode exit_code_of(TestStatus status);

FinishedTest run_test(const TestJob& job, Terminal& terminal);

}  // namespace lockstep
