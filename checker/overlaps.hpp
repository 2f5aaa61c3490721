#pragma once
// Finds when two owners held a lock at the same time according to a history's timestamps, and the
// closest handover between owners.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checker/operation.hpp"
#include "core/time.hpp"

namespace lockstep {

/// Two overlapping certain holds (checker/holds.hpp) of one lock by different owners.
struct Overlap {
  std::string key{};
  std::size_t earlier = 0;  // the operation index of the first acquire
  std::size_t later = 0;    // the acquire that succeeded during that hold
  /// The release that ended the overlap. Empty if the history ended first.
  std::optional<std::size_t> ended{};
  std::optional<std::size_t> other{};  // the release of the hold that ended later
  WorldTime from{};
  WorldTime to{};
  Duration margin{};  // a clock error below this value cannot explain the overlap

  Duration length() const { return to - from; }
};

/// One owner released the lock, and another acquired it `gap` later.
struct Handover {
  std::string key{};
  std::size_t release = 0;
  std::size_t acquire = 0;
  Duration gap{};
};

struct Holdings {
  std::vector<Overlap> overlaps{};    // one per hold that began during another, in that order
  std::size_t unlisted = 0;           // shorter overlaps that were omitted from a long list
  std::optional<Handover> closest{};  // the shortest handover between different clocks
  std::size_t holds = 0;
  std::size_t locks = 0;
};

/// Whether the timestamps of both operations come from the same clock.
using SameClock = std::function<bool(const Operation&, const Operation&)>;

/// Considers only acquire and release operations. Takes O(n log n) time if few holds overlap.
Holdings holdings_of(const Operations& operations, const SameClock& same_clock);

/// Whether the result is certain even if clocks differ by up to `skew`. An overlap with a margin of
/// at most `skew` may not be real, and a gap of at most `skew` may hide an overlap.
bool decided_within(const Holdings& holdings, const Operations& operations, Duration skew,
                    const SameClock& same_clock);

}  // namespace lockstep
