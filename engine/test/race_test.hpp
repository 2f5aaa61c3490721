#pragma once
// The part of `lockstep test` that lets the requests of an application overlap at each statement.

#include <string>
#include <vector>

#include "engine/test/test_job.hpp"
#include "engine/test/test_progress.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/directed/races/race_search.hpp"

namespace lockstep {

/// "stats.hits" for "not-serializable:stats.hits"; empty for any other identifier.
std::string accepted_data_in(const std::string& id);
/// Without the saved findings, the threads and the callbacks.
directed::RaceOptions race_options_of(const TestJob& job, const assess::LockType& type,
                                      bool has_invariants);

class RaceTest {
 public:
  RaceTest(const TestJob& job, const assess::Findings& findings, assess::LockType type);

  /// Does nothing unless the application has a load, and the search for faults has found no bug.
  void run(WorkerPool& pool, TestProgress& progress);
  /// Explains the findings, and removes them from result().
  std::vector<Finding> take_findings(WorkerPool& pool);
  const directed::RaceResult& result() const { return result_; }
  bool was_only_check() const { return has_run_ && is_only_check_; }
  /// Adds the coverage and the results of the saved findings.
  void complete(TestReport& report) const;

 private:
  bool has_requests() const;
  bool is_due() const;
  bool accepts_all_races() const;
  void report_missing_search(TestReport& report) const;
  void add_overlaps(TestReport& report) const;
  void warn_about_unused_entries(TestReport& report) const;
  void diagnose_race(Finding& finding) const;
  void report_saved_comparisons(TestReport& report) const;

  const TestJob& job_;
  const assess::Findings& findings_;
  const assess::LockType type_;
  const bool is_only_check_;
  directed::RaceOptions options_;
  bool has_run_ = false;
  bool has_result_ = false;
  bool has_bug_ = false;
  bool lacks_cause_ = false;
  directed::RaceResult result_;
  std::vector<Gap> gaps_;
};

}  // namespace lockstep
