#pragma once
// The result of `lockstep test`, and its renderings.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "findings/diagnosis/diagnosis.hpp"
#include "findings/finding.hpp"
#include "findings/gap.hpp"
#include "findings/ledger.hpp"
#include "findings/margin.hpp"
#include "findings/race_rank.hpp"
#include "reports/assess/endpoint_coverage.hpp"
#include "reports/export/check_report.hpp"
#include "reports/text/answer.hpp"

namespace lockstep::reports {

/// What tells one race from the other findings with its identifier.
struct RaceFacts {
  std::string requests;  // "POST /a with POST /b"
  RaceRank rank{};
  std::uint64_t position = 0;  // in the plan, which orders the races of one rank
  std::string accept{};        // the word for --accept; empty for a bug
};

struct TestFinding {
  std::string id;
  FindingKind kind{};
  bool accepted = false;
  std::uint64_t runs = 0;  // that showed it
  Diagnosis diagnosis{};   // of the shrunk run; empty for a note
  std::uint64_t seed = 0;
  std::string reproduce{};  // a command
  /// The real time until a run first showed it. It is set only for real programs.
  std::optional<Duration> found_after{};
  std::optional<Duration>
      found_after_cpu{};          // the CPU time of Lockstep and the programs until then
  std::string reason{};           // why the risk is accepted
  std::string saved{};            // the directory that keeps it for later tests
  bool rejected_a_write = false;  // while two clients held the lock
  std::optional<Margin> margin{};
  std::int64_t relied_on = 0;    // the margin that its acceptance states; zero if it states none
  std::uint64_t complexity = 0;  // ranks the bugs of a model; the simplest comes first
  std::optional<RaceFacts> race{};
  std::string name{};  // of its files; see name_findings
};

/// The worst failure in the runs with one kind of fault.
struct FaultResult {
  FindingKind kind{};
  std::string id{};  // of its finding, which a bug may have displaced from the report
};

/// The worst failure under each tested fault; none if all its runs passed.
using ResultsByFault = std::map<FaultId, std::optional<FaultResult>>;

/// The result of a run that an earlier test saved.
/// The end of SavedFindingResult::text if the race may still exist.
constexpr std::string_view apart_from_accepted_data = ", apart from the accepted data";

struct SavedFindingResult {
  enum class Result : std::uint8_t { fails, passes, missed, not_tried };

  std::string path;
  Result result{};
  std::string text{};  // completes a sentence that starts with the path
};

/// In test.json, in the order of SavedFindingResult::Result.
constexpr std::array<std::string_view, 4> saved_result_names{"fails", "passes", "missed",
                                                             "not_tried"};

struct TestReport {
  std::string subject;
  std::string file{};  // the tested program or scenario, if there is one
  /// Bugs come first, then open risks, accepted risks and notes.
  std::vector<TestFinding> findings{};
  std::vector<Gap> gaps{};  // Each stage of the test appends its own.
  std::vector<std::string> tested{};
  std::vector<std::string> warnings{};
  std::optional<Duration> lease{};
  std::uint64_t seed = 0;  // the first
  std::uint64_t runs = 0;
  bool was_cut_short = false;           // the budget or an interrupt ended the search
  std::optional<Duration> first_bug{};  // the real time until a run showed a bug
  Duration wall{};
  std::vector<std::string> inferred{};  // the locks that an application was seen to use
  std::uint64_t shard = 1;              // counted from 1
  std::uint64_t shards = 1;
  std::string command{};  // that runs the whole test
  std::string plan{};     // a digest of what it observed, which all shards of a test share
  std::map<std::string, PointCoverage> points{};
  bool was_interrupted = false;
  std::set<std::string> faults{};                 // those of `tested` that are faults
  std::map<std::string, FaultResult> failures{};  // by entry of `tested`
  std::vector<SavedFindingResult> saved{};
  bool has_only_saved_runs = false;
  std::string new_findings_in{};     // the directory, if this test has added to it
  bool can_accept_risks = true;      // Its command has --accept.
  std::uint64_t skipped_trials = 0;  // by a limit, or because no rival could be arranged
  ResultsByFault results{};
  std::optional<Duration> blocked_by_crash{};
  bool has_no_lease = false;  // Otherwise an empty `lease` is one that is not known.
  /// The pairs and triples of requests that the search for races has planned and tested.
  std::uint64_t overlaps = 0;
  std::uint64_t tested_overlaps = 0;
  std::uint64_t experiments = 0;  // of that search
  Endpoints endpoints{};          // empty without a recording and an OpenAPI file
  TestLedger ledger{};            // Its untested entries are among the gaps.
};

/// The findings to report, as indices in the order of TestReport::findings. Only races can share
/// an identifier, and a bug leaves out all risks.
std::vector<std::size_t> order_of(const std::vector<TestFinding>& findings, bool is_cluster);
/// Names each finding after its identifier, with "-2" and so on if an earlier one has that too.
void name_findings(std::vector<TestFinding>& findings);
/// The name, or the identifier if it has none.
const std::string& name_of(const TestFinding& finding);

struct CoverageCounts {
  std::uint64_t points = 0;
  std::uint64_t covered_points = 0;  // at which every planned fault was injected
  std::uint64_t trials = 0;
  std::uint64_t made_trials = 0;
};
CoverageCounts coverage_of(const TestReport& report);
/// "34 of 34 points, 7 kinds of fault, 212 of 212 trials"; empty for a model.
std::string coverage_text(const TestReport& report);
/// "40 runs and 212 experiments".
std::string effort_text(const TestReport& report);

/// The first gap that forbids a pass. Without one, its texts are empty.
Gap main_gap_of(const TestReport& report);
/// The gaps that forbid a pass, apart from the one in the summary.
std::vector<std::string> further_gaps_of(const TestReport& report, bool with_remedies);
/// The gaps that are only listed, as noun phrases.
std::vector<std::string> untested_parts_of(const TestReport& report);

/// An accepted risk does not count.
TestStatus status_of(const TestReport& report);
/// The worst status.
TestStatus status_of(const std::vector<TestReport>& reports);
bool is_open(const TestFinding& finding);
/// Whether its margin is smaller than its acceptance states.
bool lacks_margin(const TestFinding& finding);

/// The result in one line, without the status and the subject.
std::string summary_of(const TestReport& report);
std::string summary_of(const TestFinding& finding);
/// Empty for a bug whose cause implies no fix.
std::string fix_of(const TestFinding& finding);

/// The files of a finding in the output directory.
std::string scenario_file_of(const TestFinding& finding);
std::string timeline_file_of(const TestFinding& finding);
/// The start of the names of its logs.
std::string log_prefix_of(const TestFinding& finding);

std::string test_text(const TestReport& report, const TextOptions& options);
std::string test_json(const TestReport& report);
/// `runs` has the run of each finding, if those are at hand.
std::string test_page(const TestReport& report, std::span<const Outcome> runs = {});
/// The results of several targets, as a table and as one JSON object.
std::string tests_text(const std::vector<TestReport>& reports, const TextOptions& options);
std::string tests_json(const std::vector<TestReport>& reports);
/// The same table as a page. It links to the page of each target, in the directory with its index.
std::string tests_page(const std::vector<TestReport>& reports,
                       const std::vector<std::string>& directories);
/// One case for each finding, for JUnit, SARIF and Markdown.
CheckSuite test_suite(const TestReport& report);

}  // namespace lockstep::reports
