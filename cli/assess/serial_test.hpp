#pragma once
// The part of `lockstep test` that compares overlapping requests with their serial orders.

#include <functional>
#include <optional>
#include <string>

#include "cli/assess/test_job.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/directed/serial_oracle.hpp"
#include "harness/worker_pool.hpp"
#include "reports/assess/test_report.hpp"

namespace lockstep {

/// "stats.hits" for "not-serializable:stats.hits"; empty for any other identifier.
std::string accepted_data_in(const std::string& id);

class SerialTest {
 public:
  SerialTest(const TestJob& job, const assess::Findings& findings);

  /// Does nothing unless the comparison was asked for, or the test has no other check.
  void run(const assess::LockType& type, WorkerPool& pool, const std::function<void()>& on_start);
  bool was_only_check() const { return has_run_ && is_only_check_; }
  /// The interleaving that matches no serial order, with its trace and its experiment.
  const std::optional<Outcome>& failure() const { return failure_; }
  /// Those of the failure. They are known even if there was no time for its experiment.
  const std::vector<DataDifference>& differences() const { return result_.differences; }
  /// Adds the coverage and the saved findings. The report must have its findings.
  void complete(reports::TestReport& report) const;

 private:
  bool is_due() const;
  void report_saved_comparisons(reports::TestReport& report) const;

  const TestJob& job_;
  const assess::Findings& findings_;
  const bool is_only_check_;
  bool has_run_ = false;
  directed::OracleResult result_;
  std::optional<Outcome> failure_;
};

}  // namespace lockstep
