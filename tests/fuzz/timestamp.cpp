// Timestamps: one that was parsed lies inside the text, and can be formatted.
#include "formats/time/timestamp.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void timestamp(std::string_view bytes) {
  const std::optional<ClockText> clock = read_clock(bytes);
  if (!clock) return;
  ensure(clock->length > 0 && clock->length <= bytes.size(), "the length is inside the text");
  ensure(!clock_text(clock->ns, clock->east.value_or(0)).empty(), "a timestamp can be formatted");
}

}  // namespace lockstep::fuzz
