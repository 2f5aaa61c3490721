// Logs of any kind: what they tell of locks becomes a history that keeps the rules.
#include "formats/logs/lock_log.hpp"

#include "formats/text/decoding.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void lock_log(std::string_view bytes) {
  const std::string text = readable_text(bytes).value_or(std::string(bytes));
  const FileResult<HistoryFile> file = lock_history(read_lock_log(text));
  if (!read_or_told(file, text)) return;
  ensure(file->history.size() == file->places.size(), "every event has its place");
  const FileResult<void> calls = check_calls(*file);
  ensure(calls.has_value(), "what was read of a log keeps the rules of histories");
}

}  // namespace lockstep::fuzz
