#pragma once
// A challenge is a scenario, the values that the player may change, and a goal that the simulator
// checks. Each file in challenges/ defines one, and the file names give their order.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/scenario.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep::playground {

/// The path and the value that apply_change() takes.
using Change = std::pair<std::string, std::string>;

struct Challenge {
  /// A value that the player may change. In a challenge file, it is an entry of `free`.
  struct EditableField {
    std::string path;
    std::string min{};                   // a duration; empty if there is no limit
    std::string max{};                   // a duration; empty if there is no limit
    std::vector<std::string> allowed{};  // empty if any value is allowed
  };

  std::string name;
  std::string title;  // "Make this lock fail"
  std::string goal;   // one or two sentences
  std::string hint;
  std::string takeaway;  // shown when the challenge is solved
  Scenario start;
  std::vector<EditableField> editable;
  std::vector<std::string> must_fail{};  // names of properties
  std::vector<std::string> must_pass{};  // names of properties
  std::int64_t seeds = 1;                // an answer must meet the goal with this many seeds
  std::vector<Change> solution{};
  std::vector<std::vector<Change>> near_misses{};  // answers that must be rejected
};

/// Parses a challenge file. docs/playground.md describes the format.
FileResult<Challenge> read_challenge(std::string_view name, std::string_view text);

/// The built-in challenges. Throws std::runtime_error with the file and position if one is invalid.
const std::vector<Challenge>& all_challenges();

/// Returns the start scenario with the answer's editable values, with durations clamped to their
/// limits. This drops the side effects of earlier edits, such as settings lost to a change of lock.
Scenario constrain_to_rules(const Challenge& challenge, const Scenario& answer);

struct AnswerResult {
  bool solved = false;
  std::string reason{};  // why it is not solved; empty if the run on the page already shows that
};

/// An answer solves the challenge if it changes only editable fields and meets the goal.
AnswerResult check_answer(const Challenge& challenge, const Scenario& answer);

}  // namespace lockstep::playground
