#pragma once
// Histories of locks are judged while they are read: they take no memory, and no second look.

#include <cstdint>
#include <optional>
#include <string>

#include "cli/check/input.hpp"
#include "formats/history/detect.hpp"

namespace lockstep {

/// The beginning of a history in plain UTF-8, of which the request asks nothing that needs all of
/// it at once.
struct PlainHistory {
  HistoryFormat format{};
  std::string beginning{};
};

/// Nothing for all others, and for files of less than `least` bytes.
std::optional<PlainHistory> plain_history(const CheckRequest& request, std::uintmax_t least);

/// What is told of the history, with CheckCase::running; nothing where it must be read as a whole.
std::optional<CheckCase> check_while_reading(const CheckRequest& request, const Model* model,
                                             std::uintmax_t least = std::uintmax_t{1} << 20);

}  // namespace lockstep
