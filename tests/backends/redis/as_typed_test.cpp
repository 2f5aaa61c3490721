// Tests the formatting of Redis commands and replies for traces.
#include "backends/redis/as_typed.hpp"

#include <gmock/gmock.h>

#include "backends/redis/reply.hpp"

namespace lockstep::redis {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

std::string sent(const Words& command) {
  std::string bytes;
  append_resp(bytes, command);
  return as_typed(std::string_view(bytes)).value_or("none");
}

TEST(AsTyped, CommandsAreLinesThatAPersonCouldType) {
  EXPECT_EQ(sent({"SET", "job", "3f", "NX", "PX", "10000"}), "SET job 3f NX PX 10000");
  EXPECT_EQ(sent({"SET", "my job", ""}), R"(SET "my job" "")");
}

TEST(AsTyped, ALongScriptLeavesRoomForItsKeys) {
  const std::string script = "\n  if redis.call('get', KEYS[1]) == ARGV[1] then\n" +
                             std::string(200, ' ') + "return redis.call('del', KEYS[1]) end";
  const std::string formatted = sent({"EVAL", script, "1", "job", "3f"});
  EXPECT_THAT(formatted,
              StartsWith(R"(EVAL "if redis.call('get', KEYS[1]) == ARGV[1] then return)"));
  EXPECT_THAT(formatted, EndsWith("…\" 1 job 3f"));
}

TEST(AsTyped, RedactsPasswords) {
  EXPECT_EQ(sent({"auth", "me", "secret"}), "auth (redacted) (redacted)");
  EXPECT_EQ(sent({"HELLO", "3", "AUTH", "me", "secret"}), "HELLO 3 AUTH (redacted) (redacted)");
  EXPECT_EQ(as_typed(Words{"SET", "auth", "it"}), "SET auth it");
}

TEST(AsTyped, FormatsRepliesLikeRedisCli) {
  const auto formatted = [](std::string_view bytes) { return as_typed(bytes).value_or("none"); };
  EXPECT_EQ(formatted("+OK\r\n"), "OK");
  EXPECT_EQ(formatted("$-1\r\n"), "(nil)");
  EXPECT_EQ(formatted("_\r\n"), "(nil)");
  EXPECT_EQ(formatted(":-1\r\n"), "-1");
  EXPECT_EQ(formatted("-ERR no\r\n"), "(error) ERR no");
  EXPECT_EQ(formatted("*2\r\n:1\r\n$1\r\na\r\n"), R"([1, "a"])");
  EXPECT_EQ(formatted("%1\r\n+a\r\n:1\r\n"), "[a, 1]");
  EXPECT_EQ(formatted("+OK\r\n:1\r\n"), "OK; 1");
}

TEST(AsTyped, RejectsIncompleteOrInvalidResp) {
  const std::string whole = "*2\r\n$3\r\nGET\r\n$3\r\njob\r\n";
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(as_typed(std::string_view(whole).substr(0, size))) << size;
  }
  EXPECT_FALSE(as_typed(std::string_view("GET / HTTP/1.1\r\n\r\n")));
  EXPECT_FALSE(as_typed(std::string_view(std::string(1000, '*'))));
}

}  // namespace
}  // namespace lockstep::redis
