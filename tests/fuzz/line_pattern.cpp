// Patterns for --line. The first line of the input is the pattern, and the rest is a log.
#include "formats/logs/line_pattern.hpp"

#include "formats/logs/log_kinds.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void line_pattern(std::string_view bytes) {
  const std::size_t end = std::min(bytes.find('\n'), bytes.size());
  const auto patterns = parse_line_patterns({std::string(bytes.substr(0, end))});
  if (!patterns) {
    ensure(!patterns.error().empty(), "an error says what is wrong");
    return;
  }
  const std::string_view text = bytes.substr(std::min(end + 1, bytes.size()));
  for (const LockEvent& event : read_lock_log(text, *patterns).events) {
    ensure(event.at.byte < text.size(), "an event is inside the text");
  }
}

}  // namespace lockstep::fuzz
