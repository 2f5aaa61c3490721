#pragma once
// Dates and times of day, in the forms in which logs, databases and spreadsheets write them.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep {

enum class ClockDay : std::uint8_t { whole, without_year, none };

/// Which stands first in 5/12/24; settled where the form says so, open where both may.
enum class DayOrder : std::uint8_t { settled, day_first, month_first, open };

/// What a text leaves open of its instant.
struct ClockGaps {
  ClockDay day = ClockDay::whole;
  DayOrder order = DayOrder::settled;
  std::int64_t swap = 0;  // ns to add where the day stands first after all
  bool zoned = true;
  std::string zone{};  // the name of one that is not known, or that several have
};

/// An instant as a file tells it.
struct ClockText {
  std::int64_t ns = 0;        // since 1970, in UTC; since midnight where there is no date
  std::optional<int> east{};  // minutes east of UTC, where the text says so
  std::size_t length = 0;     // so many characters tell it
  ClockGaps open{};
};

/// Reads the time with which this text begins, if it begins with one:
///
///   2026-12-04T10:15:02.118Z    2026-12-04 10:15:02,118 +01:00    2026/12/04 10:15:02
///   Dec 4, 2026 @ 10:15:02.118  Dec  4 10:15:02                   04/Dec/2026:10:15:02 +0000
///   5/12/24 10:00:00 AM UTC     04.12.2026 10:15                  10:15:02.118
///   I0701 11:11:17.801300
///   20261204T101502Z            4. Dezember 2026 um 10:15:02      2026年12月4日 10時15分02秒
///   2026-12-04 10:15:02 CET     (and other zones that have one meaning)
///   1764843302 seconds, with or without a fraction; 1764843302118 ms; 16 digits of us; 19 of ns
///
/// Of 5/12/24 the first is the month, unless it is above 12. A day without a year is one of 1972.
std::optional<ClockText> read_clock(std::string_view text);

/// "2026-12-04 10:15:02.118": an instant since 1970, so many minutes east of UTC, in milliseconds
/// or, where it needs them, in microseconds or nanoseconds.
std::string clock_text(std::int64_t ns, int east = 0);

}  // namespace lockstep
