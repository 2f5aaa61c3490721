#pragma once
// Turns one run that no test has planned into a finding or into gaps, by the rules of a test.

#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/status/classify.hpp"

namespace lockstep::assess {

struct Rating {
  std::optional<Symptom> symptom{};
  std::optional<Misconduct> misconduct{};
};

/// Rates runs of one lock. It learns the lock's type once from `base`, which takes a few runs of a
/// model. Several threads may use it at once.
class RunRater {
 public:
  /// `required` has the properties of --require. If there are any, only their violations count.
  explicit RunRater(Scenario base, std::vector<std::string> required = {})
      : base_(std::move(base)), required_(std::move(required)) {}

  Rating rate(const Outcome& outcome);

 private:
  void learn_lock_type();

  Scenario base_;
  std::vector<std::string> required_;
  std::once_flag learned_;
  bool has_deadline_ = false;
};

/// The diagnosis is of the property that Outcome::kept_for selects. The finding has no `run`.
Finding finding_of(const Outcome& outcome, const Symptom& symptom);

TestReport report_of_run(const Outcome& outcome, const std::optional<Symptom>& symptom,
                         const std::vector<std::string>& required);
/// Rates the run as if no property were required.
TestReport report_of_run(const Outcome& outcome);

}  // namespace lockstep::assess
