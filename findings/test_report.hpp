#pragma once
// The result of a test, a sweep, a run or a check as data: its findings, its gaps, and the status
// that follows from them.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "findings/checks.hpp"
#include "findings/endpoints.hpp"
#include "findings/finding.hpp"
#include "findings/gap.hpp"
#include "findings/ledger.hpp"

namespace lockstep {

/// The worst failure in the runs with one kind of fault.
struct FaultResult {
  FindingKind kind{};
  std::string id{};  // of its finding, which a bug may have displaced from the report
};

/// The worst failure under each tested fault; none if all its runs passed.
using ResultsByFault = std::map<FaultId, std::optional<FaultResult>>;

/// The end of SavedFindingResult::text if the race may still exist.
constexpr std::string_view apart_from_accepted_data = ", apart from the accepted data";

/// The result of a run that an earlier test saved.
struct SavedFindingResult {
  enum class Result : std::uint8_t { fails, passes, missed, not_tried };

  std::string path;
  Result result{};
  std::string text{};  // completes a sentence that starts with the path
};

/// In test.json, in the order of SavedFindingResult::Result.
constexpr std::array<std::string_view, 4> saved_result_names{"fails", "passes", "missed",
                                                             "not_tried"};

/// Something that only one command can say, such as a sweep's failure rate or a run's digest.
struct Fact {
  enum class Kind : std::uint8_t { text, detail, command };  // Only -v shows a detail.

  std::string label{};
  std::string text{};  // Without one, the fact is not shown.
  Kind kind = Kind::text;
};

struct TestReport {
  std::string subject;
  std::string file{};  // the tested program or scenario, if there is one
  /// Bugs come first, then open risks, accepted risks and notes.
  std::vector<Finding> findings{};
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
  std::optional<Duration> blocked_by_sigterm{};
  bool has_no_lease = false;  // Otherwise an empty `lease` is one that is not known.
  /// The pairs and triples of requests that the search for races has planned and tested.
  std::uint64_t overlaps = 0;
  std::uint64_t tested_overlaps = 0;
  /// Of the tested ones, those that an earlier test of the same files has settled, and those that
  /// an incremental test takes as unchanged since a test of other files.
  std::uint64_t continued_overlaps = 0;
  std::uint64_t unchanged_overlaps = 0;
  std::uint64_t experiments = 0;  // of that search
  Endpoints endpoints{};          // empty without a recording and an OpenAPI file
  TestLedger ledger{};            // Its untested entries are among the gaps.

  std::string verb = "test";            // The other commands add the members below.
  std::vector<std::string> required{};  // --require
  std::vector<CheckRow> checks{};
  std::vector<Fact> facts{};
  std::string seeds{};           // "seeds 1-200"
  std::uint64_t operations = 0;  // in the history of a check, which makes no runs
};

/// The counts that add up over the shards, with their names in test.json.
inline constexpr std::pair<const char*, std::uint64_t TestReport::*> summed_counts[] = {
    {"skipped_trials", &TestReport::skipped_trials},
    {"overlaps", &TestReport::overlaps},
    {"tested_overlaps", &TestReport::tested_overlaps},
    {"continued_overlaps", &TestReport::continued_overlaps},
    {"unchanged_overlaps", &TestReport::unchanged_overlaps},
    {"experiments", &TestReport::experiments}};

struct CoverageCounts {
  std::uint64_t points = 0;
  std::uint64_t covered_points = 0;  // at which every planned fault was injected
  std::uint64_t trials = 0;
  std::uint64_t made_trials = 0;
};
CoverageCounts coverage_of(const TestReport& report);

/// The first gap that forbids a pass. Without one, its texts are empty.
Gap main_gap_of(const TestReport& report);

/// An accepted risk does not count.
TestStatus status_of(const TestReport& report);
/// The worst status.
TestStatus status_of(const std::vector<TestReport>& reports);

}  // namespace lockstep
