#pragma once
// Finds the races on values that cannot be compared, from the order of their reads and writes.
// Units whose conflicts form no cycle are serializable (Papadimitriou, 1979), whatever they wrote.

#include <set>
#include <string>
#include <vector>

#include "core/experiment.hpp"

namespace lockstep::directed {

/// `blind` names objects, and fields as `object.field`. Returns one difference for each of them on
/// which the compared units have a cycle, or that share one.
std::vector<DataDifference> cycles_on(const std::set<std::string>& blind,
                                      const Outcome& interleaved);

}  // namespace lockstep::directed
