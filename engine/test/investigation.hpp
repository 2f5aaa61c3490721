#pragma once
// The experiments that turn a failing trial into a finding of the report.

#include <atomic>
#include <functional>
#include <optional>

#include "engine/test/test_job.hpp"
#include "engine/test/test_progress.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/experiments/reduction.hpp"

namespace lockstep {

/// What the investigations of one test share.
struct InvestigationContext {
  const TestJob& job;
  const assess::Plan& plan;
  TestProgress& progress;
  const std::atomic<bool>& is_interrupted;
  std::function<bool()> ends_shrinking;
  std::function<bool()> ends_explaining;
  directed::FreshRuns fresh = assess::fresh_runs(job.bounds);
  directed::RememberedRuns runs{fresh};
  std::atomic<bool> was_hurried = false;
};

/// Each step makes its runs only once, however often it is called.
class Investigation {
 public:
  Investigation(assess::FailedTrial found, assess::LockType type, InvestigationContext& context);

  struct Control {
    std::optional<InvariantResult> doubtful_check{};  // With one, it is no finding.
    bool was_cut_short = false;
  };
  Control check_invariant(const assess::TestEvidence& evidence);
  /// Decides the finding's kind and identifier. The next two steps need it.
  void shrink();
  void explain();
  void measure_margin();

  const assess::FailedTrial& found() const { return found_; }
  const Finding& finding() const { return finding_; }
  /// `latest` has the counts of the whole search, which may have gone on meanwhile.
  Finding take_finding(const assess::FailedTrial& latest);

 private:
  std::string command_for_risk(const std::string& lock) const;
  std::optional<assess::Misconduct> misconduct_in(const Outcome& run) const;
  Outcome explained_run();

  InvestigationContext& context_;
  const assess::FailedTrial found_;
  const assess::LockType type_;
  assess::Reduction reduction_;
  Finding finding_;
  bool is_shrunk_ = false;
  bool is_explained_ = false;
  bool is_measured_ = false;
};

}  // namespace lockstep
