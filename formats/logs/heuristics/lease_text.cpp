#include "formats/logs/heuristics/lease_text.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>

#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

std::optional<Timestamp> timestamp_after(std::string_view text, std::string_view words) {
  const std::size_t at = text.find(words);
  return at == std::string_view::npos ? std::nullopt
                                      : parse_timestamp(text.substr(at + words.size()));
}

/// Converts the number and the unit of "10s", "1500ms" or "2.5 min".
std::optional<Duration> duration_from_parts(std::string_view number, std::string_view unit) {
  double count = 0;
  double place_value = 0;  // zero before the decimal point
  for (const char c : number) {
    if (c == '.') {
      place_value = 1;
    } else if (place_value > 0) {
      place_value /= 10;
      count += (c - '0') * place_value;
    } else {
      count = count * 10 + (c - '0');
    }
  }
  double seconds = 0;
  if (unit.starts_with("ms") || unit.starts_with("milli")) {
    seconds = 1e-3;
  } else if (unit.starts_with("s")) {
    seconds = 1;
  } else if (unit.starts_with("m")) {
    seconds = 60;
  } else if (unit.starts_with("h")) {
    seconds = 3600;
  }
  constexpr double max_seconds = 1e8;
  if (seconds == 0 || count <= 0 || count * seconds > max_seconds) return std::nullopt;
  return Duration(static_cast<std::int64_t>(count * seconds * 1e9));
}

}  // namespace

std::optional<Duration> parse_lease(const LogRecord& record) {
  const std::string_view text = record.text;
  if (const std::optional<Timestamp> end = timestamp_after(text, "until "); end && record.time) {
    constexpr Duration one_day = std::chrono::hours(24);
    Duration lease(end->ns - record.time->ns);
    if (end->open.day == DateParts::none) {
      lease = Duration(end->ns - record.time->ns % one_day.count());
      if (lease < Duration(0)) lease += one_day;
    } else if (end->open.zoned != record.time->open.zoned) {
      constexpr Duration step = std::chrono::minutes(15);  // UTC offsets are multiples of this
      lease = (lease % step + step) % step;
    }
    return lease > Duration(0) ? std::optional(lease) : std::nullopt;
  }
  bool expect_duration = false;  // the previous word may introduce a lease
  bool expires = false;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(" =:,;()[]", at), text.size());
    const std::string_view word = text.substr(at, end - at);
    at = end + 1;
    if (word.empty()) continue;
    const std::size_t unit = word.find_first_not_of("0123456789.");
    if (expect_duration && unit != 0) {
      const std::size_t next = std::min(text.find_first_of(" ,;)]", at), text.size());
      const std::string_view suffix = unit != std::string_view::npos ? word.substr(unit)
                                      : at < text.size()             ? text.substr(at, next - at)
                                                                     : std::string_view();
      if (is_duration_text("1" + std::string(suffix)))
        return duration_from_parts(word.substr(0, unit), suffix);
    }
    const std::string plain = fold_word(word);
    expect_duration = plain == "lease" || plain == "ttl" || plain == "for" ||
                      plain == "leasetime" || plain == "expiry" || (expires && plain == "in");
    expires = expires || plain == "expires";
  }
  return std::nullopt;
}

std::optional<Timestamp> scheduled_release(const LogRecord& record) {
  std::optional<Timestamp> end = timestamp_after(record.text, "will be released at ");
  const bool alike = end && record.time && end->open.zoned == record.time->open.zoned &&
                     end->open.day == record.time->open.day;
  return alike ? end : std::nullopt;
}

}  // namespace lockstep
