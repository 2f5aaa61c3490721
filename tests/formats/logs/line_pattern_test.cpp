#include "formats/logs/line_pattern.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

std::string read(const std::string& pattern, std::string_view line) {
  const auto parsed = LinePattern::parse(pattern);
  if (!parsed) return parsed.error();
  const auto result = parsed->read({line, Place{1, 1, 0}});
  return result ? result->event.host + "|" + result->event.who + "|" + result->event.key : "none";
}

TEST(LinePattern, PlaceholdersCaptureNames) {
  EXPECT_EQ(read("{time} {host} .* locked {key}", "10:15:02 api-1 [x] now locked orders"),
            "api-1||orders");
  EXPECT_EQ(read("take: {who}: begin [{key}]", "10:15 w-3: begin [my job]"), "|w-3|my job");
  EXPECT_EQ(read("locked {key}, {who}", "locked a,b, c"), "|c|a,b");
  EXPECT_EQ(read("{time} locked {key}", "api-1 locked orders"), "none");
}

TEST(LinePattern, InvalidPatternsAreRejected) {
  expect_golden("formats/logs/line_pattern_errors",
                read("{tme} locked {key}", "") + "\n" + read("{time} {key}", "") + "\n");
  EXPECT_FALSE(LinePattern::parse("{tme} locked {key}"));
  EXPECT_FALSE(LinePattern::parse("{time} {key}"));
}

TEST(LinePattern, AcquirePatternAlsoMatchesReleases) {
  const auto patterns = parse_line_patterns({"# ours", "{who} locked {key}"});
  ASSERT_TRUE(patterns);
  ASSERT_EQ(patterns->size(), 2u);
  const LinePattern::ParsedLine result = patterns->back()
                                             .read({"a unlocked orders", Place{1, 1, 0}})
                                             .value_or(LinePattern::ParsedLine{});
  EXPECT_EQ(result.event.act, LockAct::released);
  EXPECT_EQ(parse_line_patterns({"{who} locked {key}", "release: {who} left {key}"})->size(), 2u);
}

TEST(LinePattern, ManyWildcardsDoNotCauseExponentialBacktracking) {
  std::string pattern = "take: ";
  for (int i = 0; i < 20; ++i) pattern += ".*a";
  EXPECT_EQ(read(pattern + "b{key}", std::string(5000, 'a')), "none");
}

}  // namespace
}  // namespace lockstep
