#pragma once
// Recommends another built-in lock for a finding, after testing that lock.

#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"
#include "harness/worker_pool.hpp"

namespace lockstep {

/// Replaces the fixes of a model's findings. A bug's fix then is verified, or says that it is not.
void recommend_locks(const TestJob& job, TestReport& report, WorkerPool& pool,
                     const std::function<bool()>& should_stop);

}  // namespace lockstep
