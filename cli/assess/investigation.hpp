#pragma once
// The experiments that turn a failing trial into a finding of the report.

#include <atomic>
#include <functional>
#include <optional>

#include "cli/assess/test_job.hpp"
#include "cli/assess/test_progress.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/experiments/reduction.hpp"
#include "reports/assess/test_report.hpp"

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
  Investigation(assess::Finding found, assess::LockType type, InvestigationContext& context);

  struct Control {
    std::optional<InvariantResult> doubtful_check{};  // With one, it is no finding.
    bool was_cut_short = false;
  };
  Control check_invariant(const assess::TestEvidence& evidence);
  /// Decides the finding's kind and identifier. The next two steps need it.
  void shrink();
  void explain();
  void measure_margin();

  const assess::Finding& found() const { return found_; }
  /// It lacks what only the whole search knows, such as the number of runs.
  const reports::TestFinding& finding() const { return finding_; }
  /// The shrunk run. It has a trace only if it was explained, and is empty for a note.
  Outcome take_run() { return std::move(run_); }

 private:
  std::string command_for_risk(const std::string& lock) const;
  std::optional<assess::Misconduct> misconduct_in(const Outcome& run) const;
  Outcome explained_run();

  InvestigationContext& context_;
  const assess::Finding found_;
  const assess::LockType type_;
  assess::Reduction reduction_;
  reports::TestFinding finding_;
  Outcome run_;
  bool is_shrunk_ = false;
  bool is_explained_ = false;
  bool is_measured_ = false;
};

}  // namespace lockstep
