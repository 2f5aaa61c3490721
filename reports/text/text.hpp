#pragma once
// The result of one run on the terminal.

#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "reports/text/answer.hpp"

namespace lockstep::reports {

/// What the command knows about a run besides its outcome.
struct RunNotes {
  std::vector<std::string> required{};  // --require
  std::string background{};             // the history of a saved scenario's bug
  std::string note{};                   // one sentence, shown above the last line
  std::string next{};                   // a command to try after a pass
  std::string appendix{};               // complete lines for the full output
  std::string fixed_bug{};              // for a fixed scenario: the bug of the original
  std::string applied_fix{};            // and what this version does differently
  std::optional<TestStatus> status{};   // replaces the result of the properties
  bool has_saved_status = false;        // It is that of a finding, which may be outdated.
  bool lists_checks = true;             // in the full output, even if the run has a status
};

/// The overall result. A required property that did not pass or fail makes it `unknown`.
Answer answer_of(const Outcome& outcome, const std::vector<std::string>& required);

/// The result, the cause, the fix, the checks, and what the run did not test.
std::string tell(const Outcome& outcome, const TextOptions& options, const RunNotes& notes = {});

/// Only the cause and its evidence. Empty if nothing was violated.
std::string tell_story(const Outcome& outcome);

/// The name of the lock, or the command of a program.
std::string subject_of(const Scenario& scenario);

}  // namespace lockstep::reports
