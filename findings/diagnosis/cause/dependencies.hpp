#pragma once
// The graph of dependencies between a few units of work (Adya, "Weak Consistency", 1999).

#include <vector>

#include "findings/diagnosis/cause/cause.hpp"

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

/// Whether the two may concern the same key or row.
bool may_meet(const Touch& one, const Touch& other);

/// With `of_locks`, the keys and rows of locks count as data.
std::vector<Dependency> dependencies_among(const std::vector<const Unit*>& units,
                                           bool of_locks = false);

/// The units of a shortest cycle through `start`, which comes first. Empty if there is none.
std::vector<const Unit*> cycle_through(const Unit& start, const std::vector<Dependency>& edges);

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

/// The cause has no mechanism yet.
Cause cause_of(const Conflict& conflict);

}  // namespace lockstep
