#pragma once
// Checks a request for `lockstep test`, and turns it into a job for the engine.

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "engine/test/test_job.hpp"

namespace lockstep {

/// The target is `typed.scenario.lock`.
Checked<TestJob> test_job_of(const TestRequest& typed);

/// The command line for the same test, without the options for output.
std::string test_command(const TestRequest& request, Duration budget);

}  // namespace lockstep
