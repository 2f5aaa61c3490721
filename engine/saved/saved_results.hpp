#pragma once
// Reports the result of each saved finding in a test, and records it in the ledger.

#include <optional>
#include <string>
#include <vector>

#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"

namespace lockstep {

/// Adds the result of each saved run to the report.
void report_saved_runs(const TestJob& job, const std::vector<assess::SavedResult>& results,
                       bool could_show_fix, TestReport& report);

/// Gives each of the job's findings its entry in the ledger. TestReport::saved must be complete.
void settle_saved_findings(const TestJob& job, TestReport& report);

/// The saved races that this shard has left to the others.
std::vector<std::string> races_of_other_shards(const TestJob& job, const TestReport& report);
/// Forbids a pass if the merged report has no result for one of those.
void expect_saved_races(const std::vector<std::string>& paths, TestReport& merged);

/// If the target is a finding whose statement is gone, returns a job that tries its faults at all
/// of today's points instead.
std::optional<TestJob> job_for_retired_finding(TestJob job, const TestReport& report);

}  // namespace lockstep
