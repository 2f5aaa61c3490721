#pragma once
// `lockstep test --dry-run`: makes one run without faults, and shows what the programs did in it.

#include "cli/verbs.hpp"
#include "engine/test/test_job.hpp"

namespace lockstep {

Checked<ExitCode> dry_run(const TestJob& typed, const VerbContext& context);

/// What the target's Compose file has that is not used, as sentences.
std::vector<std::string> omissions_of(const Scenario& scenario);

}  // namespace lockstep
