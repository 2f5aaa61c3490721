#include "formats/time/time_zone.hpp"

#include <gtest/gtest.h>

#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

Duration offset_in(const std::string& zone, const char* local, bool later = false) {
  return TimeZone::parse(zone).value().offset_of(
      WorldTime(Duration(parse_timestamp(local).value().ns)), later);
}

TEST(TimeZone, FollowsDaylightSavingTime) {
  EXPECT_EQ(offset_in("Europe/Berlin", "2024-01-10 12:00:00.5"), std::chrono::hours(1));
  EXPECT_EQ(offset_in("America/New_York", "2024-07-10 12:00:00"), std::chrono::hours(-4));
  EXPECT_EQ(offset_in("+05:30", "2024-07-10 12:00:00"), std::chrono::minutes(330));
}

TEST(TimeZone, TheCallerChoosesBetweenTheTwoPassesOfARepeatedHour) {
  EXPECT_EQ(offset_in("Europe/Berlin", "2024-10-27 02:30:00"), std::chrono::hours(2));
  EXPECT_EQ(offset_in("Europe/Berlin", "2024-10-27 02:30:00", true), std::chrono::hours(1));
}

TEST(TimeZone, RefusesUnknownNames) {
  for (const char* name : {"Europe/Atlantis", "Europe/", "localtime", ""})
    EXPECT_FALSE(TimeZone::parse(name)) << name;
}

}  // namespace
}  // namespace lockstep
