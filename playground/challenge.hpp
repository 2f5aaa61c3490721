#pragma once
// A challenge: a scenario, what of it may be changed, and a goal that the simulator judges. Each is
// a file of challenges/; their names give the order.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/scenario.hpp"
#include "formats/text/file_error.hpp"

namespace lockstep::playground {

/// A change as the page makes it: a place, and what to put there.
using Change = std::pair<std::string, std::string>;

struct Challenge {
  /// A value that may be changed, within limits where they matter.
  struct Free {
    std::string place;
    std::string least{};
    std::string most{};
    std::vector<std::string> words{};  // empty: any
  };

  std::string name;
  std::string title;  // "Make this lock fail"
  std::string ask;    // the goal, in a sentence or two
  std::string hint;
  std::string praise;  // what was learned
  Scenario start;
  std::vector<Free> free;
  std::vector<std::string> violates{};  // properties that must break
  std::vector<std::string> keeps{};     // properties that must hold
  std::int64_t seeds = 1;               // under how many seeds, so that luck is no answer
  std::vector<Change> solution{};
  std::vector<std::vector<Change>> near_misses{};  // answers that must not pass
};

/// Of a file of challenges/.
FileResult<Challenge> read_challenge(std::string_view name, std::string_view text);

/// All that are built in. Throws std::runtime_error, which says where, when one is not as it should
/// be.
const std::vector<Challenge>& all_challenges();

/// The start with the answer's values wherever it may differ: how a challenge is played, so that no
/// way there leaves traces. A length stops at its limits.
Scenario within_the_rules(const Challenge& challenge, const Scenario& answer);

struct Judgement {
  bool solved = false;
  std::string why{};  // it is not, where the run alone doesn't show it
};
/// Whether a scenario is an answer: only what is free was changed, and the goal is met.
Judgement judge(const Challenge& challenge, const Scenario& answer);

}  // namespace lockstep::playground
