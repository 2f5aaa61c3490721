// Recorded histories: after normalization, the events are sorted and have positions.
#include "formats/import/recording.hpp"

#include "formats/history/detect.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void recording(std::string_view bytes) {
  const FileResult<HistoryFile> file = read_recording(bytes, {});
  if (!file) {
    ensure(!file.error().text.empty(), "an error says what is wrong");
    return;
  }
  ensure(!first_out_of_order(file->history), "events are sorted by time");
  ensure(file->history.size() == file->places.size(), "every event has a position");
}

}  // namespace lockstep::fuzz
