#pragma once
// What the timeline page is given: the run as JSON, with what belongs together put together.

#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::reports {

/// One JSON document on one line, safe inside a <script> element: it holds no '<', '>' or '&'.
std::string timeline_data(const Outcome& outcome);

/// What stands above the chart, and the command that leads to it.
struct TimelineHeading {
  std::string name{};
  std::string headline{};
  std::vector<std::string> about{};
  std::string command{};
};

/// The same of what others recorded. It has no scenario, and its story neither a cause nor advice:
/// those are known of runs alone.
std::string timeline_data(const Outcome& recorded, const TimelineHeading& heading);

}  // namespace lockstep::reports
