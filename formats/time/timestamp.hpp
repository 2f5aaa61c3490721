#pragma once
// Parses timestamps in the formats of logs, databases and spreadsheets.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep {

/// How much of a date a timestamp has.
enum class DateParts : std::uint8_t { whole, without_year, none };

/// The order of day and month in a date such as 5/12/24. It is `settled` if the format fixes the
/// order, and `open` if both orders are possible.
enum class DayOrder : std::uint8_t { settled, day_first, month_first, open };

/// What a timestamp omits or leaves ambiguous.
struct TimestampAmbiguity {
  DateParts day = DateParts::whole;
  DayOrder order = DayOrder::settled;
  std::int64_t swap = 0;  // nanoseconds to add if the day turns out to come first
  bool zoned = true;
  bool twelve_hour = false;
  std::int64_t year_swap = 0;  // nanoseconds to add if 26/12/04 starts with the year; 0: it cannot
  std::string zone{};          // the zone's name, if it is unknown or ambiguous
};

struct Timestamp {
  std::int64_t ns = 0;  // Unix time, or the time since midnight if there is no date
  std::optional<int> utc_offset_minutes{};  // set if the text has a known zone
  std::size_t length = 0;                   // the number of bytes that were parsed
  TimestampAmbiguity open{};
};

/// Parses the timestamp at the start of the text, if there is one. Examples:
///
///   2026-12-04T10:15:02.118Z    2026-12-04 10:15:02,118 +01:00    2026/12/04 10:15:02
///   Dec 4, 2026 @ 10:15:02.118  Dec  4 10:15:02                   04/Dec/2026:10:15:02 +0000
///   5/12/24 10:00:00 AM UTC     04.12.2026 10:15                  10:15:02.118
///   I0701 11:11:17.801300
///   20261204T101502Z            4. Dezember 2026 um 10:15:02      2026年12月4日 10時15分02秒
///   2026-12-04 10:15:02 CET     (and other unambiguous zones)
///   1764843302 seconds, with or without a fraction; 1764843302118 ms; 16 digits of us; 19 of ns
///
/// In 5/12/24, the first number is the month unless it is above 12. The default year is 1972.
std::optional<Timestamp> parse_timestamp(std::string_view text);

/// Formats a Unix time at the given UTC offset: "2026-12-04 10:15:02.118". Prints microseconds or
/// nanoseconds only if they are not zero.
std::string format_timestamp(std::int64_t ns, int utc_offset_minutes = 0);

}  // namespace lockstep
