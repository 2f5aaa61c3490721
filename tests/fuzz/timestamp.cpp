// Timestamps: one that was parsed lies inside the text, and can be formatted.
#include "formats/time/timestamp.hpp"
#include "tests/fuzz/targets.hpp"

namespace lockstep::fuzz {

void timestamp(std::string_view bytes) {
  const std::optional<Timestamp> clock = parse_timestamp(bytes);
  if (!clock) return;
  ensure(clock->length > 0 && clock->length <= bytes.size(), "the length is inside the text");
  ensure(!format_timestamp(clock->ns, clock->utc_offset_minutes.value_or(0)).empty(),
         "a timestamp can be formatted");
}

}  // namespace lockstep::fuzz
