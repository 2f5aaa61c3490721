#pragma once
// Names the cycles of dependencies between two units of work, such as a lost update.

#include <vector>

#include "checker/work/anomaly.hpp"
#include "checker/work/dependencies.hpp"

namespace lockstep {

/// A cycle of two units.
struct Conflict {
  Anomaly anomaly{};
  Dependency out;  // from {a} to {b}
  Dependency back;
};

/// Those that have a name, with the most specific names first.
std::vector<Conflict> conflicts_in(const std::vector<Dependency>& edges);

/// Whether the unit with the stale read has read the object again before it wrote.
bool has_read_again(const Conflict& conflict);

}  // namespace lockstep
