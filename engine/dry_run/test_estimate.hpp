#pragma once
// What a dry run says about the size of the whole test.

#include <string>
#include <vector>

#include "engine/test/test_job.hpp"
#include "engine/test/test_progress.hpp"
#include "harness/assess/plan/plan.hpp"

namespace lockstep {

/// The plan has learned from `outcome`, which took `one_run`. This makes the plan's other probes,
/// and records the requests if the test would search for races.
std::vector<std::string> estimate_lines(const TestJob& job, assess::Plan& plan,
                                        const Outcome& outcome, Duration one_run,
                                        TestProgress& progress);

}  // namespace lockstep
