#pragma once
// A request for `lockstep test`, checked.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cli/input/finding_files.hpp"
#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "engine/recorded/recording_notes.hpp"
#include "findings/ledger.hpp"
#include "harness/assess/plan/narrowed_plan.hpp"
#include "harness/campaign/shard.hpp"
#include "harness/contained.hpp"
#include "harness/draw.hpp"

namespace lockstep {

/// Without a budget, the search for faults ends after this time.
constexpr Duration longest_test = 1h;
/// Decides how many runs a model gets without a budget.
constexpr Duration usual_model_budget = 60s;

/// A saved finding, or the run of a scenario that has faults of its own.
struct SavedRunOfTest {
  std::string path;
  FindingNotes notes;  // without an identifier if it is no finding
  assess::SavedTrial trial;
  bool is_unchanged = false;  // Nothing that could fix it has changed, so it must still fail.
  bool is_variant = false;    // It was saved for the same program with other arguments.
};

struct TestJob {
  TestRequest request;  // with the options of lockstep.toml that apply to the search
  DrawOptions options;
  Bounds bounds{};
  std::optional<Duration> budget{};
  std::string command{};  // runs the same test
  Shard shard{};
  std::string target{};                          // as it was typed
  std::string project{};                         // the path of the target's lockstep.toml
  std::map<std::string, std::string> reasons{};  // for the risks that this file accepts
  assess::FaultSelection selection{};
  std::vector<SavedRunOfTest> saved{};
  bool has_only_saved_runs = false;
  std::string findings_directory{};  // empty if the test uses none
  bool saves_findings = false;
  std::vector<std::string> warnings{};
  std::vector<SavedRunOfTest> saved_comparisons{};  // the findings of the serial oracle
  std::map<std::string, std::int64_t> margins{};    // that the acceptance of a risk relies on
  bool measures_margins = true;
  bool shows_every_cause = true;  // The short report has only that of its first risk.
  RecordingNotes recording{};
  TestLedger findings_without_run{};  // such as those that are unreadable
  std::vector<std::string> findings_of_other_targets{};
  std::vector<std::string> known_findings{};   // the names of all in `findings_directory`
  std::map<std::string, std::string> files{};  // FindingNotes::files for its new findings
};

/// The target is `request.scenario.lock`.
Checked<TestJob> test_job_of(const TestRequest& request);

/// For real programs that no command line describes. The test keeps the scenario's clients and
/// lease, and saves no findings.
TestJob test_job_of(Scenario base, std::string target);

/// Warms up the replicas if one run shows that the application gains from it, and the user has not
/// decided that.
TestJob with_warm_up(TestJob job, std::function<bool()> should_stop);

/// The conditions that one word of --faults selects.
assess::FaultSelection selection_of(const std::string& fault);

/// The command line for the same test, without the options for output.
std::string test_command(const TestRequest& request, Duration budget);

}  // namespace lockstep
