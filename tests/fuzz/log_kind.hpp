#pragma once
// Logs of one product, whether or not they begin as such.

#include "formats/logs/lock_log.hpp"
#include "formats/text/decoding.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

/// What the reader makes of any text is a history that keeps the rules.
inline void ensure_history(LockLog (*read)(std::string_view), std::string_view bytes) {
  const std::string text = readable_text(bytes).value_or(std::string(bytes));
  const FileResult<HistoryFile> file = lock_history(read(text));
  if (!read_or_told(file, text)) return;
  ensure(file->history.size() == file->places.size(), "every event has its place");
  ensure(check_calls(*file).has_value(), "what was read of a log keeps the rules of histories");
}

}  // namespace lockstep::fuzz
