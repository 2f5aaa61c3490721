#pragma once
// Names each planned race by what its requests send, do and get. An edit of a handler that changes
// its statements or its results gives all races with that request other names.

#include <vector>

#include "harness/directed/races/race_list.hpp"
#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

/// Sets Race::fingerprint, except for the races of saved findings.
void add_fingerprints(std::vector<std::vector<RaceGroup>>& batches, const Recording& recording,
                      const Flows& flows);

}  // namespace lockstep::directed
