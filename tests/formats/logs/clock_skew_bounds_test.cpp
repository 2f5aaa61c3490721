// Messages between hosts bound their clock skew.
#include "formats/logs/clock_skew_bounds.hpp"

#include <gtest/gtest.h>

#include <sstream>

#include "formats/time/timestamp.hpp"

namespace lockstep {
namespace {

std::optional<ClockSkewBound> bound_of(const std::string& a, const std::string& b) {
  std::vector<MessageLine> lines;
  for (const auto& [host, text] : {std::pair("a", a), {"b", b}}) {
    std::istringstream in(text);
    for (std::string line; std::getline(in, line);) {
      lines.push_back(parse_message_line(line));
      lines.back().host = host;
      lines.back().time = WorldTime(Duration(parse_timestamp(line).value_or(Timestamp()).ns));
    }
  }
  return clock_skew_bound(lines, {"a", "b"});
}

constexpr const char* request_sent = "2026-12-04 10:15:02.000 sent request 7f3a-01 to b\n";
constexpr const char* reply_received = "2026-12-04 10:15:02.030 received reply id=7f3a-02\n";

TEST(ClockSkewBounds, FastestMessageInEachDirectionSetsTheBound) {
  // b is 10 ms ahead, and each message takes 5 ms.
  const auto bound = bound_of(std::string(request_sent) + reply_received,
                              "2026-12-04 10:15:02.015 received request 7f3a-01\n"
                              "2026-12-04 10:15:02.035 sending reply id=7f3a-02\n");
  if (!bound) FAIL() << "there is no bound";
  EXPECT_EQ(bound->most, std::chrono::milliseconds(15));
  EXPECT_EQ(bound->message, "7f3a-01 from a to b");
  EXPECT_TRUE(bound->differ);  // the reply seems to arrive 5 ms before it was sent
}

TEST(ClockSkewBounds, MessagesInOneDirectionGiveNoBound) {
  EXPECT_FALSE(bound_of(request_sent, "2026-12-04 10:15:02.015 received request 7f3a-01\n"));
  EXPECT_FALSE(bound_of("", ""));
}

TEST(ClockSkewBounds, RetransmittedMessagesAreIgnored) {
  EXPECT_FALSE(bound_of(std::string(request_sent) + request_sent + reply_received,
                        "2026-12-04 10:15:02.015 received request 7f3a-01\n"
                        "2026-12-04 10:15:02.035 sending reply id=7f3a-02\n"));
}

}  // namespace
}  // namespace lockstep
