// Patterns for --line. The first line of the input is the pattern, and the rest is a log.
#include "formats/logs/line_pattern.hpp"

#include "tests/formats/logs/read_logs.hpp"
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
  for (const Place& at : read_logs({std::string(text)}, {.lines = *patterns}).places) {
    ensure(at.byte < text.size(), "an event is inside the text");
  }
}

}  // namespace lockstep::fuzz
