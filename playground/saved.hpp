#pragma once
// The saved scenarios, and any scenario file that somebody opens.

#include <string>
#include <string_view>
#include <vector>

#include "core/scenario.hpp"
#include "formats/scenario/saved_scenario.hpp"

namespace lockstep::playground {

/// A scenario that can be run, with all defaults filled in. An error has its place in the text.
FileResult<Scenario> read(std::string_view text);

struct SavedPair {
  std::string name;  // "write-after-pause"
  ScenarioAbout about;
  ScenarioFile broken;
  ScenarioFile fixed;
};
/// All that are built in, by name. Throws std::runtime_error, which says where, when one of them
/// is not as it should be.
const std::vector<SavedPair>& saved_pairs();

/// The one of that name; "NAME-fixed" is its sibling.
FileResult<Scenario> saved(std::string_view name);

}  // namespace lockstep::playground
