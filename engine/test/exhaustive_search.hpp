#pragma once
// The last stage of a whole test of a built-in lock or a plugin: every placement of the selected
// faults in one small run.

#include <functional>

#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/findings.hpp"

namespace lockstep {

/// Adds the first bug to `findings`, or the first risk if they have none. Returns the bound that
/// the search has completed, which has no text if this test needs no such search.
Fact search_exhaustively(const TestJob& job, const assess::Plan& plan, assess::Findings& findings,
                         const std::function<bool()>& should_stop);

}  // namespace lockstep
