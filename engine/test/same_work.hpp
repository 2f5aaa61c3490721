#pragma once
// Makes the margins of several built-in locks comparable.

#include <vector>

#include "engine/test/test_job.hpp"
#include "engine/test/test_runner.hpp"

namespace lockstep {

/// Whether at least two of the targets have margins whose work Lockstep chooses.
bool compares_models(const std::vector<TestJob>& jobs);

/// For each fault, measures all margins with the longest work that any of them has. A margin that
/// an acceptance relies on is kept, so that no status depends on the other targets.
void measure_with_same_work(const std::vector<TestJob>& jobs, std::vector<FinishedTest>& tests,
                            const JobObserver& observer);

}  // namespace lockstep
