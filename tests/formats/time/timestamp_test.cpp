#include "formats/time/timestamp.hpp"

#include <gtest/gtest.h>

namespace lockstep {
namespace {

/// Parses the text, and prints the time in UTC and the offset. "..." marks unparsed text.
std::string reformatted(std::string_view text) {
  const std::optional<Timestamp> clock = parse_timestamp(text);
  if (!clock) return "none";
  return format_timestamp(clock->ns) +
         (clock->utc_offset_minutes ? " " + std::to_string(*clock->utc_offset_minutes) : "") +
         (clock->length == text.size() ? "" : "...");
}

TEST(Timestamp, ParsesOneTimeInManyFormats) {
  const std::string instant = "2026-12-04 10:15:02.118";
  for (const std::string_view text :
       {"2026-12-04T10:15:02.118", "2026-12-04 10:15:02,118", "2026/12/04 10:15:02.118",
        "Dec 4, 2026 @ 10:15:02.118", "04/Dec/2026:10:15:02.118", "1796379302118", "1796379302.118",
        "20261204T101502.118", "20261204-10:15:02.118", "2026-12-04-10.15.02.118",
        "4. Dezember 2026 um 10:15:02,118", "4 de diciembre de 2026 10:15:02,118",
        "4 déc. 2026 10:15:02.118", "2026年12月4日 10:15:02.118"}) {
    EXPECT_EQ(reformatted(text).substr(0, instant.size()), instant) << text;
  }
}

TEST(Timestamp, ConvertsToUtcAndKeepsTheOffset) {
  EXPECT_EQ(reformatted("2026-12-04T10:15:02Z"), "2026-12-04 10:15:02.000 0");
  EXPECT_EQ(reformatted("2026-12-04T10:15:02+05:30"), "2026-12-04 04:45:02.000 330");
  EXPECT_EQ(reformatted("2025-06-23 13:09:51,120{GMT}"), "2025-06-23 13:09:51.120 0");
  EXPECT_EQ(
      format_timestamp(parse_timestamp("2026-12-04T10:15:02-0800").value_or(Timestamp{}).ns, -480),
      "2026-12-04 10:15:02.000");
}

TEST(Timestamp, AMissingYearOrDateGetsADefault) {
  EXPECT_EQ(reformatted("Dec  4 10:15:02"), "1972-12-04 10:15:02.000");
  EXPECT_EQ(reformatted("Fri Dec  4 10:15:02 CET 2026"), "2026-12-04 09:15:02.000 60");
  EXPECT_EQ(reformatted("I0701 11:11:17.801300 1 leader"), "1972-07-01 11:11:17.801300...");
  EXPECT_EQ(reformatted("10:15:02.118"), "1970-01-01 10:15:02.118");
  EXPECT_EQ(reformatted("5/12/24 10:00:00 PM UTC"), "2024-05-12 22:00:00.000 0");
}

TEST(Timestamp, AmOrPmMayPrecedeTheTime) {
  EXPECT_EQ(reformatted("2026年12月4日 下午3时15分02秒"), "2026-12-04 15:15:02.000");
  EXPECT_EQ(reformatted("2026-12-04 오후 3:15:02"), "2026-12-04 15:15:02.000");
}

TEST(Timestamp, RejectsOtherNumbers) {
  for (const std::string_view text :
       {"", "42", "12:7x", "2026-13-04 10:15", "25:99", "api-1", "1.5"}) {
    EXPECT_EQ(reformatted(text), "none") << text;
  }
}

}  // namespace
}  // namespace lockstep
