#pragma once
// `lockstep merge` for the output directories of a test's shards.

#include "cli/verbs.hpp"

namespace lockstep {

/// Whether the request names results of `lockstep test`, and not campaign files.
bool names_test_results(const MergeRequest& request);

/// Prints the combined result and writes it to the output directory. The exit code is the test's.
Checked<ExitCode> merge_test_results(const MergeRequest& request, VerbContext context);

}  // namespace lockstep
