#pragma once
// What of a run a hand can take hold of in its picture, and pull: the end of a pause, of a cut or
// of a lease, and where a clock is wrong by so much.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::playground {

struct DragHandle {
  enum class Kind : std::uint8_t { length, jump, drift, lateness };

  std::string place;  // what it changes, as change() takes it: "faults[0].lasts"
  std::string name;   // "client-1 sleeps"
  std::string text;   // "12 s"
  std::string lane;   // whose: the name of a node; empty: the lock service's
  WorldTime from{};   // where it begins, which stays
  WorldTime to{};     // where the hand takes hold
  Kind kind = Kind::length;
  Duration lease{};  // of a drift: the length of time that is told by the wrong clock
};

/// Those of the faults that struck, and one for the lease, in this order.
std::vector<DragHandle> drag_handles_of(const Outcome& outcome);

/// What change() is to put there, so that the grip ends at that instant, to a tenth of a second.
std::string pulled_to(const DragHandle& grip, WorldTime end);

}  // namespace lockstep::playground
