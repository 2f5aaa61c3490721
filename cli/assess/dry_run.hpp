#pragma once
// `lockstep test --dry-run`: shows what the programs did in one run without faults.

#include "cli/verbs.hpp"
#include "engine/test/test_job.hpp"

namespace lockstep {

Checked<ExitCode> print_dry_run(const TestJob& job, const TestRequest& request,
                                const VerbContext& context);

}  // namespace lockstep
