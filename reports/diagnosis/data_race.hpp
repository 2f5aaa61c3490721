#pragma once
// Finds the statements of an application that explain damaged data.

#include <optional>
#include <string_view>
#include <vector>

#include "core/events.hpp"

namespace lockstep::reports {

/// Two updates that read the same value, each before the other's write was committed.
struct DataRace {
  const WireStatement* first_read;
  const WireStatement* first_write;
  const WireStatement* second_read;
  const WireStatement* second_write;
};

/// `statement` must be one of the record's.
const Event& event_of(const Record& record, const WireStatement& statement);

std::vector<const WireStatement*> committed_writes(const Record& record);
/// Those to the tables and keys that the invariants have read, or all if there are none.
std::vector<const WireStatement*> writes_behind_invariants(const Record& record);

/// The earliest race among these writes.
std::optional<DataRace> find_data_race(const Record& record,
                                       const std::vector<const WireStatement*>& writes);

/// Whether a value of the write has the item, and not as a part of a longer name or number.
bool writes_item(const Event& write, std::string_view item);

}  // namespace lockstep::reports
