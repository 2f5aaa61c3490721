#pragma once
// The cycles in the graph of dependencies between units of work (Adya, "Weak Consistency", 1999).
// Only cycles of two units are sought, because a longer one cannot be shown side by side.

#include <vector>

#include "reports/diagnosis/cause/cause.hpp"

namespace lockstep::reports {

/// Neither order of the two units explains what they read and wrote.
struct Conflict {
  Anomaly anomaly{};
  const Unit* a = nullptr;
  const Unit* b = nullptr;
  // The edge from a to b: a read something, or wrote it, before b's write.
  const Touch* a_first = nullptr;
  const Touch* b_write = nullptr;
  // The edge back: b read or wrote something before a wrote or read it.
  const Touch* b_first = nullptr;
  const Touch* a_last = nullptr;

  WorldTime end() const { return std::max(a_last->at, b_write->at); }
};

/// Whether the two may concern the same key or row.
bool may_meet(const Touch& one, const Touch& other);

/// With `of_locks`, the keys and rows of locks count as data.
std::vector<Conflict> conflicts_between(const Unit& a, const Unit& b, bool of_locks);
std::vector<Conflict> conflicts_among(const std::vector<Unit>& units, bool of_locks);

/// The cause has no mechanism yet.
Cause cause_of(const Conflict& conflict);

}  // namespace lockstep::reports
