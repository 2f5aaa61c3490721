// The input is a path and the files of a rotated log, separated by form feeds. The position of each
// event must be correct in its own file.
#include "formats/logs/rotated_logs.hpp"

#include <algorithm>

#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void rotated_logs(std::string_view bytes) {
  name_before_rotation(std::string(bytes.substr(0, bytes.find('\f'))));
  std::vector<LogPart> files;
  for (std::size_t at = bytes.find('\f'); at < bytes.size(); at = bytes.find('\f', at + 1)) {
    files.push_back({files.size(), bytes.substr(at + 1, bytes.find('\f', at + 1) - at - 1)});
  }
  std::vector<LogPart> parts = files;
  if (parts.empty() || !sort_rotated_parts(parts)) return;
  const LogKind monitor{"Redis MONITOR", is_redis_monitor, read_redis_monitor};
  for (const LockEvent& event : read_rotated_parts(monitor, parts).events) {
    const std::string_view text = files.at(event.at.file).text;
    ensure(event.at.byte <= text.size(), "an event is inside its file");
    const auto above = std::ranges::count(text.substr(0, event.at.byte), '\n');
    ensure(event.at.line == static_cast<std::size_t>(above) + 1, "the line number is correct");
  }
}

}  // namespace lockstep::fuzz
