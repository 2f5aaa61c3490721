// A path and the parts of a log, with form feeds between: each event has its place in its own part.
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
  if (parts.empty() || !put_in_sequence(parts)) return;
  const LogKind monitor{"Redis MONITOR", is_redis_monitor, read_redis_monitor};
  for (const LockEvent& event : read_in_sequence(monitor, parts).events) {
    const std::string_view text = files.at(event.at.file).text;
    ensure(event.at.byte <= text.size(), "an event stands in its file");
    const auto above = std::ranges::count(text.substr(0, event.at.byte), '\n');
    ensure(event.at.line == static_cast<std::size_t>(above) + 1, "and in its line");
  }
}

}  // namespace lockstep::fuzz
