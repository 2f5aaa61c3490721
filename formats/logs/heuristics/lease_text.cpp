#include "formats/logs/heuristics/lease_text.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>

#include "formats/logs/heuristics/vocabulary.hpp"
#include "formats/text/unicode.hpp"

namespace lockstep {
namespace {

std::optional<ClockText> clock_behind(std::string_view text, std::string_view words) {
  const std::size_t at = text.find(words);
  return at == std::string_view::npos ? std::nullopt : read_clock(text.substr(at + words.size()));
}

/// "10s", "1500ms", "2.5 min"
std::optional<Duration> length_of(std::string_view number, std::string_view unit) {
  double count = 0;
  double worth = 0;  // of a digit behind the point
  for (const char c : number) {
    if (c == '.') {
      worth = 1;
    } else if (worth > 0) {
      worth /= 10;
      count += (c - '0') * worth;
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
  constexpr double longest = 1e8;  // seconds
  if (seconds == 0 || count <= 0 || count * seconds > longest) return std::nullopt;
  return Duration(static_cast<std::int64_t>(count * seconds * 1e9));
}

}  // namespace

std::optional<Duration> lease_in(const LogRecord& record) {
  const std::string_view text = record.text;
  if (const std::optional<ClockText> end = clock_behind(text, "until "); end && record.time) {
    constexpr Duration one_day = std::chrono::hours(24);
    Duration lease(end->ns - record.time->ns);
    if (end->open.day == ClockDay::none) {
      lease = Duration(end->ns - record.time->ns % one_day.count());
      if (lease < Duration(0)) lease += one_day;
    } else if (end->open.zoned != record.time->open.zoned) {
      constexpr Duration step = std::chrono::minutes(15);  // zones differ by multiples of it
      lease = (lease % step + step) % step;
    }
    return lease > Duration(0) ? std::optional(lease) : std::nullopt;
  }
  bool leads = false;  // a word that a lease may follow
  bool expires = false;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(" =:,;()[]", at), text.size());
    const std::string_view word = text.substr(at, end - at);
    at = end + 1;
    if (word.empty()) continue;
    const std::size_t unit = word.find_first_not_of("0123456789.");
    if (leads && unit != 0) {
      const std::size_t next = std::min(text.find_first_of(" ,;)]", at), text.size());
      const std::string_view behind = unit != std::string_view::npos ? word.substr(unit)
                                      : at < text.size()             ? text.substr(at, next - at)
                                                                     : std::string_view();
      if (is_length_of_time("1" + std::string(behind)))
        return length_of(word.substr(0, unit), behind);
    }
    const std::string plain = plain_word(word);
    leads = plain == "lease" || plain == "ttl" || plain == "for" || plain == "leasetime" ||
            plain == "expiry" || (expires && plain == "in");
    expires = expires || plain == "expires";
  }
  return std::nullopt;
}

std::optional<ClockText> release_to_come(const LogRecord& record) {
  std::optional<ClockText> end = clock_behind(record.text, "will be released at ");
  const bool alike = end && record.time && end->open.zoned == record.time->open.zoned &&
                     end->open.day == record.time->open.day;
  return alike ? end : std::nullopt;
}

}  // namespace lockstep
