#pragma once
// The JSON that the simulator sends to the page. page/page.d.ts declares its types.

#include <string>

#include "core/outcome.hpp"

namespace lockstep::playground {

/// Lists the locks, workloads, faults, resource policies, saved scenarios and challenges.
std::string choices_as_json();

/// Describes a run: its summary and picture as HTML, its drag handles, and its scenario.
std::string outcome_as_json(const Outcome& outcome);

}  // namespace lockstep::playground
