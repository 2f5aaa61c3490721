#pragma once
// Finds the statements of an application that explain damaged data.

#include <optional>
#include <vector>

#include "core/application_log.hpp"

namespace lockstep::reports {

/// Two updates that read the same value, each before the other's write was committed.
struct DataRace {
  const WireStatement* first_read;
  const WireStatement* first_write;
  const WireStatement* second_read;
  const WireStatement* second_write;
};

/// The committed writes to the tables and keys that `queries` names, or all if it names none.
std::vector<const WireStatement*> writes_behind(const ApplicationLog& log,
                                                const std::string& queries);

/// The earliest race among these writes.
std::optional<DataRace> find_data_race(const ApplicationLog& log,
                                       const std::vector<const WireStatement*>& writes);

/// Whether `word` occurs in `text`, and not as a part of a longer name or number.
bool has_whole_word(std::string_view text, std::string_view word);

}  // namespace lockstep::reports
