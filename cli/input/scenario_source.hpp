#pragma once
// From what was typed to a Scenario that can be run.

#include <string>
#include <vector>

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"
#include "harness/contained.hpp"
#include "harness/draw.hpp"

namespace lockstep {

/// What run and sweep draw their scenarios from. Its base is checked, with all defaults filled in,
/// and its faults are known.
Checked<DrawOptions> drawing(const ScenarioRequest& request);

/// A length of time that a flag was given: more than nothing.
Checked<Duration> length_of_time(const std::string& flag, const std::string& text);

/// The words of a command line that ask for the same, plug-ins and all, without --seed if so
/// wished: " redis-setpx --clients 3".
std::string words_of(const ScenarioRequest& request, bool with_seed);

/// The command line of `lockstep run` that asks for the same, without --seed if so wished.
std::string command_of(const ScenarioRequest& request, bool with_seed);

/// " --plugin ./libmine.so", for a command line that needs the same plug-ins; may be empty.
std::string plug_in_flags(const std::vector<std::string>& plugins);

/// What a run may use, as the flags have it.
Bounds bounds_of(const ScenarioRequest& request);

}  // namespace lockstep
