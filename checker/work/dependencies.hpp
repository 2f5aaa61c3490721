#pragma once
// The graph of dependencies between a few units of work (Adya, "Weak Consistency", 1999).

#include <vector>

#include "checker/work/units.hpp"

namespace lockstep {

/// In any serial order with the same result, `from` comes before `to`.
struct Dependency {
  enum class Kind : std::uint8_t { read_write, write_write, write_read, write_miss };

  Kind kind{};
  const Unit* from = nullptr;
  const Unit* to = nullptr;
  const Touch* earlier = nullptr;
  const Touch* later = nullptr;
};

/// With `of_locks`, the keys and rows of locks count as data.
std::vector<Dependency> dependencies_among(const std::vector<const Unit*>& units,
                                           bool of_locks = false);

/// The units of a shortest cycle through `start`, which comes first. Empty if there is none.
std::vector<const Unit*> cycle_through(const Unit& start, const std::vector<Dependency>& edges);

}  // namespace lockstep
