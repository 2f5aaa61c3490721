#pragma once
// Chooses the units that run against each other, with the likely races first. The plan does not
// depend on the number of cores or shards.

#include <set>
#include <string>
#include <vector>

#include "harness/directed/races/race_list.hpp"
#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

struct RacePlan {
  std::vector<std::vector<RaceGroup>> batches{};
  /// The units that write, but that nothing can overlap, because their load has only one sender.
  std::set<std::string> lone_writers{};
};

/// The saved scenarios come first. A load never sends the same request twice, so its invariants may
/// rely on that, and only a comparison has such races.
RacePlan plan_races(const Flows& flows, const Recording& recording,
                    const std::vector<Scenario>& saved, bool compares_data);

}  // namespace lockstep::directed
