// Jepsen's logs, and telling formats apart.
#include "formats/history/log.hpp"

#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void log(std::string_view bytes) {
  begins_as_history_log(bytes);
  const FileResult<HistoryFile> file = read_history_log(bytes);
  if (read_or_told(file, bytes)) check_calls(*file);
  read_or_told(detect_history(bytes), bytes);
  const std::string text = decode_text(bytes).value_or(std::string(bytes));  // where places are
  read_or_told(read_history(text), text);
}

}  // namespace lockstep::fuzz
