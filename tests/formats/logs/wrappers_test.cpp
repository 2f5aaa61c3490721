#include "formats/logs/records/wrappers.hpp"

#include <gtest/gtest.h>

#include "formats/logs/records/log_line.hpp"

namespace lockstep {
namespace {

TEST(Wrappers, EachOneLeavesTheProgramsOwnLineAndNamesItsHost) {
  const std::string own = "2026-12-04 10:15:02.118 INFO [main] acquired lock orders";
  for (const auto& [prefix, host] : std::vector<std::pair<std::string, std::string>>{
           {"web-1/app.log:", "web-1/app"},
           {"app.log.2:17:", "app"},
           {"[pod/web-1/app] 2026-12-04T10:15:02.118000417Z ", "web-1"},
           {"web-1  | ", "web-1"},
           {"all.log:web-1  | ", "web-1"},
           {"web-1 app ", "web-1"},
           {"2026-12-04T10:15:02.118000417Z stdout F ", ""},
           {R"(2026-12-04T10:15:02Z {app="pay", pod="web-1"} )", "web-1"},
           {"Dec 04 10:15:02 web-1 java[811]: ", "web-1"},
           {"2026-12-04T10:15:02.118000+00:00 ecs/app/0a1b ", "ecs/app/0a1b"}}) {
    const std::string line = prefix + own;
    EXPECT_EQ(remove_wrappers(line).line, own) << prefix;
    EXPECT_EQ(read_log_line(line, {}).host, host) << prefix;
  }
}

TEST(Wrappers, AWrapperAddsTheDateAndTheZoneButNotItsDelay) {
  const auto combined = [](std::string_view own, std::string_view wrapper) {
    return format_timestamp(combine_times(parse_timestamp(own).value_or(Timestamp()),
                                          parse_timestamp(wrapper).value_or(Timestamp()))
                                .ns);
  };
  EXPECT_EQ(combined("I1204 11:15:02.118000", "2026-12-04T10:15:04.500Z"),
            "2026-12-04 10:15:02.118");
  EXPECT_EQ(combined("2026-12-04T10:15:02.118Z", "Dec 04 11:15:02"), "2026-12-04 10:15:02.118");
  EXPECT_EQ(combined("2026-12-04 10:15:02", "2026-12-04T10:15:02.118Z"), "2026-12-04 10:15:02.118");
}

}  // namespace
}  // namespace lockstep
