#pragma once
// Turns one run that no test has planned into a finding or into gaps, by the rules of a test.

#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/status/classify.hpp"

namespace lockstep::assess {

/// What a run must not violate, beyond what a test rates as a bug or a risk.
struct Requirement {
  /// --require. If there are any, a run that violates none of them has no finding.
  std::vector<std::string> properties{};
  /// Without such properties, a violated guarantee is a risk even if the data was protected.
  bool has_guarantees = true;
};

struct Rating {
  std::optional<Symptom> symptom{};
  std::optional<Misconduct> misconduct{};
};

/// Rates runs of one lock. It learns the lock's type once, which takes a few runs of a model.
class RunRater {
 public:
  explicit RunRater(Requirement requirement) : requirement_(std::move(requirement)) {}

  Rating rate(const Outcome& outcome);

 private:
  std::optional<bool> has_deadline_;
  Requirement requirement_;
};

/// The diagnosis is of the property that Outcome::kept_for selects. The finding has no `run`.
Finding finding_of(const Outcome& outcome, const Symptom& symptom);

TestReport report_of_run(const Outcome& outcome, const std::optional<Symptom>& symptom,
                         const std::vector<std::string>& required);
/// Rates the run with the default requirement.
TestReport report_of_run(const Outcome& outcome);

}  // namespace lockstep::assess
