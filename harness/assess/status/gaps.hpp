#pragma once
// Decides what the search of a test has left open. Each stage of a test only appends its gaps, and
// findings/gap.hpp derives the status from them.

#include <optional>
#include <string>
#include <vector>

#include "findings/gap.hpp"
#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/applicable_faults.hpp"
#include "harness/assess/status/findings.hpp"

namespace lockstep::assess {

/// One word of --faults.
struct RequestedFault {
  std::string word;
  FaultSelection selection;
  std::string sweep_command{};  // that injects it at random
};

/// What a test was asked to do, and how its search ended.
struct SearchScope {
  bool is_program = false;
  bool is_cluster = false;
  bool is_shard = false;
  bool is_quick = false;
  bool has_only_saved_runs = false;
  FaultSelection selection{};
  std::vector<RequestedFault> faults{};
  bool was_interrupted = false;
  std::string more_time{};                          // the remedy if the time was too short
  std::optional<InvariantResult> doubtful_check{};  // It failed in the control runs too.
  /// The comparison with serial orders has run, and was the test's only check.
  bool relies_on_comparison = false;
  std::vector<std::string> omissions{};  // of the target's configuration, as noun phrases
  TargetParts parts{};
  std::string lock{};  // the name of the built-in lock or plugin
  std::uint64_t requested_runs = 0;
  std::uint64_t experiments = 0;  // of the search for races, which count as runs
};

/// False if the comparison with serial orders is the whole test.
bool needs_faults(const SearchScope& scope);
bool has_failed_load(const TestEvidence& evidence);
/// For a search that was stopped.
Gap gap_of_early_end(const Findings& findings, const SearchScope& scope);

/// The first reason why the search as a whole allows no pass. Later reasons would mostly follow
/// from it. obligations.hpp has the reasons that concern one load or one lock.
std::optional<Gap> missing_evidence(const Findings& findings, const SearchScope& scope);
/// What the search did not try. These gaps are only listed.
std::vector<Gap> untested_parts(const Plan& plan, const Findings& findings,
                                const SearchScope& scope);
/// Whether a run of this test could show that a saved finding is fixed.
bool could_show_fix(const Findings& findings, const SearchScope& scope);

}  // namespace lockstep::assess
