#pragma once
// Events in the order of their times, where a file has them in another.

#include "formats/history/file.hpp"

namespace lockstep {

/// The places of the events in the order of their times, as order_by_time puts them.
struct TimeOrder {
  std::vector<std::size_t> events{};
  bool reversed = false;  // the newest stands first
};
TimeOrder time_order_of(const History& history);

/// Puts the events in the order of their times. Of equal times, and where there is none, the order
/// of the file stays. True where the file had the newest first, and was turned round.
bool order_by_time(HistoryFile& file);

/// What several processes did at the same time has no order: their calls come first then, and their
/// replies last. What one process did keeps its own order. Events without a time stay.
void loosen_ties(HistoryFile& file);

}  // namespace lockstep
