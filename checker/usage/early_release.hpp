#pragma once
// Finds the deviation of an inferred hold whose work went on after its release.

#include <optional>
#include <set>
#include <string>

#include "checker/usage/deviations.hpp"

namespace lockstep {

struct EarlyRelease {
  Deviation deviation;
  const Event* takeover = nullptr;  // the acquire between the release and the write
  Requests uses{};                  // of the written object, by both holds
};

/// The first grant that passed to another holder before a write to one of `objects`, if the run
/// `healthy` makes such writes only under that lock. Empty `objects` stand for all.
std::optional<EarlyRelease> first_early_release(const EventLog& log, const EventLog& healthy,
                                                const std::set<std::string>& objects);

}  // namespace lockstep
