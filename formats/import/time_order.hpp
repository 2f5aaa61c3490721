#pragma once
// Sorts the events of a history by time.

#include "formats/history/file.hpp"

namespace lockstep {

/// The indexes of the events, in the order that order_by_time gives them.
struct TimeOrder {
  std::vector<std::size_t> events{};
  bool reversed = false;  // the file lists the newest event first
};
TimeOrder time_order_of(const History& history);

/// Sorts the events by time. Events with equal times or without a time keep their order. Returns
/// true if the file listed the newest event first, and was reversed.
bool order_by_time(HistoryFile& file);

/// Makes the operations of different processes concurrent if their times are equal: calls move to
/// the front, and replies to the back. Each process keeps its own order. Events without a time do
/// not move.
void loosen_ties(HistoryFile& file);

}  // namespace lockstep
