#pragma once
// The check that all fuzzers of server logs share. It bypasses the detection of the format.

#include "formats/logs/log_kinds.hpp"
#include "formats/text/decoding.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

/// Checks that the reader turns any text into a well-formed history or an error.
inline void ensure_history(LockLog (*read)(std::string_view), std::string_view bytes) {
  const std::string text = decode_text(bytes).value_or(std::string(bytes));
  const FileResult<HistoryFile> file = lock_history(read(text));
  if (!read_or_told(file, text)) return;
  ensure(file->history.size() == file->places.size(), "every event has a position");
  ensure(check_calls(*file).has_value(), "the history is well-formed");
}

}  // namespace lockstep::fuzz
