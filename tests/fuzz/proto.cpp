// Histories as Protocol Buffers: a history that was read survives a round trip.
#include "formats/history/proto.hpp"

#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void proto(std::string_view bytes) {
  begins_as_history_proto(bytes);
  const FileResult<HistoryFile> file = read_history_proto(bytes);
  if (!read_or_told(file, bytes)) return;
  check_calls(*file);
  const FileResult<HistoryFile> again = read_history_proto(write_history_proto(file->history));
  ensure(again && again->history == file->history, "what was written is what was read");
}

}  // namespace lockstep::fuzz
