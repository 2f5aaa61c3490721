#include "formats/time/time_zone.hpp"

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <filesystem>

#include "formats/time/timestamp.hpp"

namespace lockstep {

std::optional<TimeZone> TimeZone::parse(const std::string& text) {
  TimeZone zone;
  const std::string noon = "12:00:00 " + text;
  const std::optional<Timestamp> time = parse_timestamp(noon);
  if (time && time->length == noon.size() && time->utc_offset_minutes) {
    zone.fixed_ = std::chrono::minutes(*time->utc_offset_minutes);
    return zone;
  }
  std::error_code problem;
  const bool is_name = text.find('/') != std::string::npos && text.find('.') == std::string::npos;
  if (!is_name || !std::filesystem::is_regular_file("/usr/share/zoneinfo/" + text, problem)) {
    return std::nullopt;
  }
  zone.name_ = text;
  return zone;
}

Duration TimeZone::offset_of(WorldTime local, bool later) {
  if (name_.empty()) return fixed_;
  const Duration before = offset_at(local - std::chrono::hours(24));
  const Duration after = offset_at(local + std::chrono::hours(24));
  const bool may_be_before = offset_at(local - before) == before;
  const bool may_be_after = offset_at(local - after) == after;
  return may_be_after && (later || !may_be_before) ? after : before;
}

/// gcc 12 has no std::chrono::time_zone, and the C library takes the zone only from TZ.
Duration TimeZone::offset_at(WorldTime utc) {
  constexpr Duration step = std::chrono::minutes(15);
  const auto [known, is_new] = offsets_.try_emplace(utc.time_since_epoch() / step);
  if (!is_new) return known->second;
  const char* const current = std::getenv("TZ");
  const std::optional<std::string> saved =
      current == nullptr ? std::nullopt : std::optional<std::string>(current);
  ::setenv("TZ", (":/usr/share/zoneinfo/" + name_).c_str(), 1);
  ::tzset();
  const std::time_t seconds = utc.time_since_epoch() / std::chrono::seconds(1);
  std::tm local{};
  ::localtime_r(&seconds, &local);
  saved ? ::setenv("TZ", saved->c_str(), 1) : ::unsetenv("TZ");
  ::tzset();
  return known->second = std::chrono::seconds(local.tm_gmtoff);
}

}  // namespace lockstep
