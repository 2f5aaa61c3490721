#pragma once
// Finds what a user sees after a race: it sends later requests after the race and after its serial
// orders, and compares their responses.

#include "findings/race_facts.hpp"
#include "harness/directed/races/recording.hpp"

namespace lockstep::directed {

/// `failed` is the run of a finding with that rank, and `runs` is best a batch.
RaceConsequences consequences_of(const Outcome& failed,
                                 const std::vector<DataDifference>& differences, RaceRank rank,
                                 const RecordedFlows& recorded, Experiments& runs);

}  // namespace lockstep::directed
