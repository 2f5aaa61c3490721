#pragma once
// Serializes a run as JSON for the script of the timeline page, with related events linked.

#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::reports {

/// Returns one line of JSON. It has no '<', '>' or '&', so it is safe inside a <script> element.
std::string timeline_data(const Outcome& outcome);

/// The text above the chart, and the command that produced the page.
struct TimelineHeading {
  std::string name{};
  std::string headline{};
  std::vector<std::string> about{};
  std::string command{};
};

/// The overload for an imported log or history. Its JSON has no scenario, cause or advice, because
/// only simulated runs have those.
std::string timeline_data(const Outcome& recorded, const TimelineHeading& heading);

}  // namespace lockstep::reports
