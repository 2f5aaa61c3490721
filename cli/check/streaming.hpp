#pragma once
// Checks a lock history while it is read, without keeping its events in memory.

#include <cstdint>
#include <optional>
#include <string>

#include "cli/check/input.hpp"
#include "formats/history/detect.hpp"

namespace lockstep {

/// The format and the first bytes of a history file in plain UTF-8.
struct PlainHistory {
  HistoryFormat format{};
  std::string beginning{};
};

/// Returns nothing if the request needs the whole history at once, if the file is not plain UTF-8,
/// or if it has fewer than `min_size` bytes.
std::optional<PlainHistory> plain_history(const CheckRequest& request, std::uintmax_t min_size);

/// Returns the operations to report, with CheckCase::running set. Returns nothing if the history
/// must be read as a whole instead.
std::optional<CheckCase> check_while_reading(const CheckRequest& request, const Model* model,
                                             std::uintmax_t min_size = std::uintmax_t{1} << 20);

}  // namespace lockstep
