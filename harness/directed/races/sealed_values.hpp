#pragma once
// Compares values that look random, but have content, as encrypted data has. A program that starts
// afresh with one seed gets the same random bytes, so it seals equal content into equal bytes.

#include <set>
#include <string>
#include <vector>

#include "core/experiment.hpp"
#include "harness/directed/orders.hpp"

namespace lockstep::directed {

/// Whether a unit has sent its usual statements, but read some data as in one serial order of the
/// race, and other data as in another.
bool has_mixed_reads(const Outcome& interleaved, const Order& race, Experiments& runs);

/// `blind` names fields as `object.field`. Returns a difference for each that gets a value which it
/// gets in no serial order. A value that also depends on the time is left out.
std::vector<DataDifference> differences_in_sealed_values(const std::set<std::string>& blind,
                                                         const Scenario& interleaving,
                                                         Experiments& fresh);

}  // namespace lockstep::directed
