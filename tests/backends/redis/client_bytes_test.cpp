// Tests the parsing of real clients' bytes, complete or in pieces, and replies in RESP2 and RESP3.
#include "backends/redis/client_bytes.hpp"

#include <gmock/gmock.h>

#include "backends/redis/messages.hpp"

namespace lockstep::redis {
namespace {

using testing::ElementsAre;

Words words_of(const Frame& frame) {
  return frame ? content_of<ProgramMessage>(frame)->command.words : Words();
}

TEST(ClientBytes, ParsesACommandOnlyWhenItIsComplete) {
  ClientBytes client;
  const std::string all = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\na\r\nbc\r\n";
  for (std::size_t size = 0; size < all.size(); ++size) {
    std::string part = all.substr(0, size);
    EXPECT_FALSE(client.take(part)) << size;
    EXPECT_EQ(part.size(), size);
  }
  std::string bytes = all + "PING hello\r\n";
  EXPECT_THAT(words_of(client.take(bytes)), ElementsAre("SET", "k", "a\r\nbc"));
  EXPECT_THAT(words_of(client.take(bytes)), ElementsAre("PING", "hello"));
  EXPECT_EQ(bytes, "");
}

TEST(ClientBytes, RepliesUseTheProtocolThatTheConnectionHadWhenTheyWereSent) {
  const ClientBytes client;
  const Reply map = Reply::array({Reply::bulk("a"), Reply::nil()}).in_form(Reply::Form::map);
  EXPECT_EQ(client.bytes_of(make_frame(ReplyMessage{map, false, false})),
            "*2\r\n$1\r\na\r\n$-1\r\n");
  EXPECT_EQ(client.bytes_of(make_frame(ReplyMessage{map, false, true})), "%1\r\n$1\r\na\r\n_\r\n");
}

TEST(ClientBytes, ATlsHandshakeIsReportedAsUnsupported) {
  std::string reported;
  ClientBytes client([&reported](const std::string& what) { reported = what; });
  std::string bytes = "\x16\x03\x01\x02\n";
  EXPECT_FALSE(client.take(bytes));
  EXPECT_EQ(reported, "TLS");
}

}  // namespace
}  // namespace lockstep::redis
