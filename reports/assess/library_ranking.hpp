#pragma once
// Which lock libraries are better than others, and which to recommend.

#include <string>
#include <vector>

#include "reports/assess/library_table.hpp"

namespace lockstep::reports {

/// Ordered by store, and then by these, in turn: a finished test, no bug, no risk, fencing tokens,
/// an earlier loss notice, no lease that the work can outlast, and fewer risks.
std::vector<const LibraryRow*> ranked_rows(const LibraryTable& table);

struct Recommendation {
  std::string language;
  std::string store;
  std::vector<const LibraryRow*> rows;  // They rank equally. None if no library qualifies.
  std::string reason;                   // for the choice, or why there is none
};

/// One for each language and store that has a general lock with a result. There is none if only
/// some faults were tested.
std::vector<Recommendation> recommendations_of(const LibraryTable& table);

/// The recommended libraries with their versions, or "none".
std::string choice_of(const Recommendation& recommendation);

}  // namespace lockstep::reports
