#pragma once
// Collects the results of trials: the failures grouped by cause, and what has been tested.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/assess/classify.hpp"

namespace lockstep::assess {

/// What is kept of a trial's outcome.
struct TrialResult {
  std::optional<Symptom> symptom{};
  /// The run reached its end, its faults were injected, and it tested a safety property.
  bool is_conclusive = false;
  bool is_contended = false;    // several clients used one lock
  std::string obstacle{};       // why the run could not be judged; empty if it could
  std::string divergence{};     // Outcome::diverged
  std::string program_error{};  // one that the trial excuses
  std::uint64_t events = 0;
  std::vector<Condition> episodes{};  // those whose faults were injected
};

TrialResult result_of(const Outcome& outcome, const Trial& trial, const LockType& type);

struct Finding {
  Symptom symptom;
  Trial trial;             // the first that showed the worst damage
  std::uint64_t runs = 0;  // that showed this finding
};

struct Findings {
  std::vector<Finding> list;  // one for each identifier, in the order of discovery
  std::uint64_t runs = 0;
  std::uint64_t events = 0;
  std::vector<Condition> tested;  // the conditions of conclusive runs
  bool saw_contention = false;
  bool was_stopped = false;  // the search ended before its work was done
  // The first of each.
  std::string obstacle;
  std::string divergence;
  std::string excused_error;

  void add(const Trial& trial, const TrialResult& result);
  bool has_bug() const;
  bool has_tested(const Condition& condition) const;
};

/// Removes faults, clients and operations while the run has the same symptom. Lockstep's general
/// shrinker also changes faults, which could turn a bug into a failure that the design allows.
/// `run` returns nothing once the caller's budget is used up.
Scenario shrink_finding(const Finding& finding, const LockType& type,
                        const std::function<std::optional<Outcome>(const Scenario&)>& run);

}  // namespace lockstep::assess
