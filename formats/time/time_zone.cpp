#include "formats/time/time_zone.hpp"

#include <cctz/time_zone.h>

#include "formats/time/timestamp.hpp"

namespace lockstep {

std::optional<TimeZone> TimeZone::parse(const std::string& text) {
  const std::string noon = "12:00:00 " + text;
  const std::optional<Timestamp> time = parse_timestamp(noon);
  cctz::time_zone zone;
  if (time && time->length == noon.size() && time->utc_offset_minutes) {
    zone = cctz::fixed_time_zone(std::chrono::minutes(*time->utc_offset_minutes));
  } else if (text.find('/') == std::string::npos || !cctz::load_time_zone(text, &zone)) {
    return std::nullopt;
  }
  return TimeZone{[zone](WorldTime local, bool later) -> Duration {
    const auto seconds = std::chrono::floor<cctz::seconds>(local.time_since_epoch());
    const auto found = zone.lookup(cctz::civil_second() + seconds.count());
    const bool is_second = later && found.kind == cctz::time_zone::civil_lookup::REPEATED;
    return seconds - (is_second ? found.post : found.pre).time_since_epoch();
  }};
}

}  // namespace lockstep
