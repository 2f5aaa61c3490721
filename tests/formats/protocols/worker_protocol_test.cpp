#include "formats/protocols/worker_protocol.hpp"

#include <gmock/gmock.h>

#include <sstream>

namespace lockstep::protocols {
namespace {

constexpr const char* holds_line = R"({"holds": "job"})";

std::size_t messages_in(const std::string& output, bool on_stderr) {
  ProtocolReader reader;
  std::size_t count = 0;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) count += reader.read({line, on_stderr}).size();
  return count;
}

TEST(ProtocolReader, ReadsMessagesThatALoggerHasDecorated) {
  for (const char* line : {R"(WARNING:root:{"holds": "job"})", R"(  {"holds": "job"})",
                           R"([12:00 main(3)] (pool) {"holds": "job"} at last)",
                           R"({"level": 30, "holds": "job", "msg": "got it"})"}) {
    EXPECT_EQ(messages_in(line, false), 1U) << line;
    EXPECT_EQ(messages_in(line, true), 1U) << line;
  }
}

TEST(ProtocolReader, TreatsLookalikesAsText) {
  for (const char* output :
       {"done: {'sent': 3, 'failed': 0}", "{'holds': 'job'}", R"({"sent": 3, "failed": 0})",
        R"({"level": "error", "failed": "mail 7"})", R"(    print('{"holds": "job"}', flush=True))",
        R"(console.log(JSON.stringify({"holds": "job"})))", R"(+ echo {"holds": "job"})",
        "  File \"w.py\", line 3, in main\n    line = {\"holds\": \"job\"}",
        "/app/w.js:3\nconst line = {\"holds\": \"job\"}.a.b"}) {
    EXPECT_EQ(messages_in(output, false), 0U) << output;
    EXPECT_EQ(messages_in(output, true), 0U) << output;
  }
  EXPECT_EQ(messages_in(R"(ValueError: bad line '{"holds": "job"}')", true), 0U);
}

TEST(ProtocolReader, ReadsOnAfterATraceback) {
  EXPECT_EQ(messages_in("  File \"w.py\", line 3\n    work()\n{\"holds\": \"job\"}", true), 1U);
}

TEST(ProtocolReader, CountsALineOnBothStreamsOnce) {
  for (const bool stderr_first : {false, true}) {
    ProtocolReader reader;
    for (int round = 0; round < 2; ++round) {
      EXPECT_THAT(reader.read({holds_line, stderr_first}), testing::SizeIs(1));
      EXPECT_THAT(reader.read({R"(INFO {"holds":"job"})", !stderr_first}), testing::IsEmpty());
    }
  }
}

TEST(ProtocolReader, TakesALateLineOnStderrForACopyOnlyAfterAPause) {
  const WorldTime later(5s);
  ProtocolReader running;
  ProtocolReader paused;
  running.read({holds_line});
  paused.read({holds_line});
  EXPECT_THAT(running.read({holds_line, true, later}), testing::SizeIs(1));
  EXPECT_THAT(paused.read({holds_line, true, later, later}), testing::IsEmpty());
}

TEST(ProtocolReader, RecognizesAFailedAttemptAtAMessage) {
  EXPECT_TRUE(resembles("{'holds': 'job'}", ProtocolMessage::Kind::holds));
  EXPECT_TRUE(resembles("{ holds: 'job' }", ProtocolMessage::Kind::holds));
  EXPECT_FALSE(resembles("{'holds': 3}", ProtocolMessage::Kind::holds));
  EXPECT_FALSE(resembles("it holds: 'job'", ProtocolMessage::Kind::holds));
}

}  // namespace
}  // namespace lockstep::protocols
