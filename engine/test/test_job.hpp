#pragma once
// What a test is to do.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/recorded/recording_notes.hpp"
#include "engine/saved/finding_files.hpp"
#include "engine/test/acceptance.hpp"
#include "findings/ledger.hpp"
#include "harness/assess/plan/narrowed_plan.hpp"
#include "harness/assess/status/gaps.hpp"
#include "harness/campaign/shard.hpp"
#include "harness/catalog/defects.hpp"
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

/// The test of another built-in lock with the user's setup.
struct OtherTest {
  DrawOptions options;
  std::string command;
};

struct TestJob {
  std::string target{};   // as it was typed
  std::string project{};  // the path of the target's lockstep.toml
  std::string file{};     // that file, or else the tested program or scenario
  bool names_lock = false;
  DrawOptions options{};
  bool has_given_seed = false;
  bool has_given_duration = false;
  assess::FaultSelection selection{};
  std::vector<assess::RequestedFault> requested_faults{};
  bool always_compares_data = false;  // with the serial orders, even if there are invariants
  bool is_incremental = false;
  Acceptance accepted{};

  Bounds bounds{};
  std::optional<Duration> budget{};
  std::optional<std::uint64_t> runs{};
  unsigned workers = 0;
  Shard shard{};
  bool measures_margins = true;
  bool shows_every_cause = true;  // The short report has only that of its first risk.
  bool shows_report = true;       // A row of a table needs neither a risk's cause nor coverage.

  std::string command{};  // runs the same test
  /// The fixes of a built-in lock need these two. The first is given a risk and a lock, and returns
  /// the command that tests only that risk, or an empty text.
  std::function<std::string(const std::string&, const std::string&)> command_for_risk{};
  std::function<std::optional<OtherTest>(const Defect&)> test_of_correction{};

  std::vector<SavedRunOfTest> saved{};
  std::vector<SavedRunOfTest> saved_comparisons{};  // the findings of the serial oracle
  bool has_only_saved_runs = false;
  std::string findings_directory{};  // empty if the test uses none
  bool saves_findings = false;
  std::string target_key{};           // FindingNotes::target for its new findings
  TestLedger findings_without_run{};  // such as those that are unreadable
  std::vector<std::string> findings_of_other_targets{};
  std::vector<std::string> known_findings{};   // the names of all in `findings_directory`
  std::map<std::string, std::string> files{};  // FindingNotes::files for its new findings

  std::vector<std::string> warnings{};
  RecordingNotes recording{};
};

/// Call it once the job has its options and bounds. It decides what the search may not change.
void keep_setup_of_target(TestJob& job, bool is_scenario);
/// Adds the published failures of a buggy variant as saved runs.
void add_known_scenarios(TestJob& job);

/// For real programs that no command line describes. The test keeps the scenario's clients and
/// lease, and saves no findings.
TestJob test_job_of(Scenario base, std::string target);

/// Warms up the replicas if one run shows that the application gains from it, and the user has not
/// decided that.
TestJob with_warm_up(TestJob job, std::function<bool()> should_stop);

/// What the target's Compose file has that is not used, as sentences.
std::vector<std::string> omissions_of(const Scenario& scenario);

}  // namespace lockstep
