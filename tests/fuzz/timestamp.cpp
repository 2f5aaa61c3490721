// Dates and times, of which a text begins with one or does not.
#include "formats/time/timestamp.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void timestamp(std::string_view bytes) {
  const std::optional<ClockText> clock = read_clock(bytes);
  if (!clock) return;
  ensure(clock->length > 0 && clock->length <= bytes.size(), "a time has its length");
  ensure(!clock_text(clock->ns, clock->east.value_or(0)).empty(), "a time can be told");
}

}  // namespace lockstep::fuzz
