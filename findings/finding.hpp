#pragma once
// A bug, a risk or a note, with the run that shows it.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "findings/conditions.hpp"
#include "findings/diagnosis/diagnosis.hpp"
#include "findings/finding_kind.hpp"
#include "findings/margin.hpp"
#include "findings/race_facts.hpp"

namespace lockstep {

/// A search makes it, an investigation completes it, and the reports render it.
struct Finding {
  std::string id{};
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
  std::string name{};                           // of its files; see name_findings
  std::vector<assess::Condition> conditions{};  // of the trial that showed it
  /// The shrunk run. It has a trace only if it was explained. It has no events for a note, or if
  /// the finding was read from test.json.
  Outcome run{};
};

/// Whether it counts for the status: a bug, or a risk that is not accepted.
bool is_open(const Finding& finding);
bool has_run(const Finding& finding);
/// Whether its margin is smaller than its acceptance states.
bool lacks_margin(const Finding& finding);

/// Only for a race.
inline RaceRank race_rank_of(const Finding& finding) {
  return finding.race->rank;
}

/// The findings to report, as indices in the order of TestReport::findings. Only races can share
/// an identifier, and a bug leaves out all risks.
std::vector<std::size_t> order_of(const std::vector<Finding>& findings, bool is_cluster);
/// Names each finding after its identifier, with "-2" and so on if an earlier one has that too.
void name_findings(std::vector<Finding>& findings);
/// The name, or the identifier if it has none.
const std::string& name_of(const Finding& finding);

}  // namespace lockstep
