// Decoding the connections of NATS.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "formats/protocols/conversation.hpp"
#include "formats/protocols/failed_calls.hpp"
#include "formats/text/base64.hpp"

namespace lockstep::protocols {
namespace {

class NatsBytes : public testing::Test {
 protected:
  using Lock = LockOperation::Kind;

  NatsBytes() { connect(conversation); }

  static void connect(Conversation& connection) {
    connection.from_server("INFO {\"headers\":true} \r\n");
    connection.from_client("CONNECT {\"pass\":\"secret\"}\r\nPING\r\nSUB _INBOX.a.* 1\r\n");
    connection.from_server("PONG\r\n");
  }
  /// `head` is the frame's first line without the sizes. `headers` follows "NATS/1.0".
  static std::string frame(const std::string& head, const std::string& payload,
                           const std::string& headers = {}) {
    if (headers.empty()) return fmt::format("{} {}\r\n{}\r\n", head, payload.size(), payload);
    const std::string block = "NATS/1.0" + headers + "\r\n\r\n";
    return fmt::format("H{} {} {}\r\n{}{}\r\n", head, block.size(), block.size() + payload.size(),
                       block, payload);
  }
  static std::string expecting(int revision) {
    return fmt::format("\r\nNats-Expected-Last-Subject-Sequence: {}", revision);
  }
  static std::string stored(int revision) {
    return fmt::format(R"({{"stream":"KV_locks","seq":{}}})", revision);
  }
  static std::string refused(int last) {
    return fmt::format(
        R"({{"error":{{"code":400,"err_code":10071,"description":"wrong last sequence: {}"}}}})",
        last);
  }

  /// Feeds one byte at a time, because TCP may split messages anywhere.
  void exchange(const std::string& request, const std::string& reply) {
    for (const char byte : request) conversation.from_client({&byte, 1});
    for (const char byte : reply) conversation.from_server({&byte, 1});
  }
  const Event& ask(const std::string& subject, const std::string& payload,
                   const std::string& headers, const std::string& reply,
                   const std::string& reply_headers = {}) {
    exchange(frame("PUB " + subject + " _INBOX.a.b", payload, headers),
             frame("MSG _INBOX.a.b 1", reply, reply_headers));
    return list.events.back();
  }
  const Event& write(const std::string& headers, const std::string& reply) {
    return ask("$KV.locks.job", "me", headers, reply);
  }
  const Event& get(const std::string& value, const std::string& headers) {
    return ask("$JS.API.DIRECT.GET.KV_locks.$KV.locks.job", "", "", value, headers);
  }
  void open_bucket() {
    ask("$JS.API.STREAM.INFO.KV_locks", "", "",
        R"({"config":{"name":"KV_locks","max_age":10000000000}})");
  }
  static std::vector<Lock> locks_of(const Event& event) {
    std::vector<Lock> kinds;
    kinds.reserve(event.locks.size());
    for (const LockOperation& lock : event.locks) kinds.push_back(lock.kind);
    return kinds;
  }

  const std::string deletion = "\r\nKV-Operation: DEL";
  EventList list;
  Conversation conversation{list};
};

TEST_F(NatsBytes, TheHandshakeIsNoEvent) {
  EXPECT_EQ(conversation.protocol(), Protocol::nats);
  EXPECT_TRUE(conversation.is_readable());
  EXPECT_TRUE(list.events.empty());
}

TEST_F(NatsBytes, ACreateAcquiresTheKeyForTheBucketsMaxAge) {
  open_bucket();
  const Event& create = write(expecting(0), stored(1));
  EXPECT_EQ(create.text + " -> " + create.result.text, "create locks.job = me -> revision 1");
  EXPECT_EQ(create.database, "locks");
  EXPECT_EQ(create.accesses.at(0).kind, DataAccess::Kind::create);
  EXPECT_TRUE(create.accesses[0].is_conditional && create.accesses[0].has_effect);
  ASSERT_EQ(locks_of(create), std::vector{Lock::acquire});
  EXPECT_TRUE(create.locks[0].succeeded);
  EXPECT_EQ(create.locks[0].lock, "job");
  EXPECT_EQ(create.locks[0].lease, 10s);
}

TEST_F(NatsBytes, AWrongRevisionIsAnAnswerAndNoError) {
  const Event& create = write(expecting(0), refused(1));
  EXPECT_TRUE(create.result.is_ok());
  EXPECT_FALSE(create.accesses.at(0).has_effect);
  ASSERT_EQ(locks_of(create), std::vector{Lock::acquire});
  EXPECT_FALSE(create.locks[0].succeeded);
}

TEST_F(NatsBytes, AnUpdateAcquiresAfterADeletionAndOtherwiseRenews) {
  open_bucket();
  EXPECT_FALSE(get("", "\r\nNats-Sequence: 2" + deletion).accesses.at(0).has_effect);
  const Event& first = write(expecting(2), stored(3));
  const Event& second = write(expecting(3), stored(4));
  EXPECT_EQ(locks_of(first), std::vector{Lock::acquire});
  EXPECT_EQ(locks_of(second), std::vector{Lock::renew});
  EXPECT_EQ(second.text, "update locks.job = me if revision = 3");
  EXPECT_EQ(first.shape, second.shape);
}

TEST_F(NatsBytes, OnlyADeletionWithARevisionIsARelease) {
  EXPECT_EQ(locks_of(write(deletion + expecting(1), stored(2))), std::vector{Lock::release});
  const Event& blind = write(deletion, stored(3));
  EXPECT_EQ(locks_of(blind), std::vector{Lock::remove});
  EXPECT_FALSE(blind.accesses.at(0).is_conditional);
}

TEST_F(NatsBytes, APutThatFinishesACreateAcquiresWithoutACondition) {
  write(deletion, stored(2));
  EXPECT_EQ(locks_of(write(expecting(0), refused(2))), std::vector{Lock::check});
  const Event& put = write("", stored(3));
  EXPECT_FALSE(put.accesses.at(0).is_conditional);
  EXPECT_EQ(locks_of(put), std::vector{Lock::acquire});
  EXPECT_TRUE(write("", stored(4)).locks.empty());
}

TEST_F(NatsBytes, SuchAPutRemovesTheGrantOfAnotherConnection) {
  write(deletion, stored(2));
  write(expecting(0), refused(2));
  Conversation rival(list);
  connect(rival);
  rival.from_client(frame("PUB $KV.locks.job _INBOX.a.c", "rival", expecting(2)));
  rival.from_server(frame("MSG _INBOX.a.c 1", stored(3)));
  EXPECT_EQ(locks_of(write("", stored(4))), (std::vector{Lock::remove, Lock::acquire}));
}

TEST_F(NatsBytes, TheShorterOfTwoTtlsCounts) {
  const auto ttl_with = [&](const std::string& ttl) {
    return write("\r\nNats-TTL: " + ttl, stored(1)).accesses.at(0).ttl;
  };
  EXPECT_EQ(ttl_with("1m30s"), 90s);
  open_bucket();
  EXPECT_EQ(ttl_with("1m30s"), 10s);
  EXPECT_EQ(ttl_with("3"), 3s);
  EXPECT_EQ(ttl_with("never"), 0s);
}

TEST_F(NatsBytes, BothFormsOfGetGiveTheSameEvent) {
  const std::string value = R"({"error":{"code":1}})";
  const Event& direct = get(value, "\r\nNats-Sequence: 7");
  const Event& other =
      ask("$JS.hub.API.STREAM.MSG.GET.KV_locks", R"({"last_by_subj":"$KV.locks.job"})", "",
          R"({"message":{"seq":7,"data":")" + base64(value) + "\"}}");
  for (const Event* one : {&direct, &other}) {
    EXPECT_EQ(one->text + " -> " + one->result.text,
              "get locks.job -> " + value + " at revision 7");
    EXPECT_TRUE(one->result.is_ok() && one->accesses.at(0).has_effect);
  }
  const Event& missing = get("", " 404 Message Not Found");
  EXPECT_TRUE(missing.result.is_ok());
  EXPECT_FALSE(missing.accesses.at(0).has_effect);
}

TEST_F(NatsBytes, ErrorsKeepTheirCodes) {
  EXPECT_EQ(ask("$KV.locks.job", "me", "", "", " 503").result.code, "503");
  const Event& put = write("", R"({"error":{"code":503,"err_code":10008}})");
  EXPECT_TRUE(put.result.is_error());
  EXPECT_EQ(put.result.code, "10008");
}

TEST_F(NatsBytes, RepliesFindTheirRequestsInAnyOrder) {
  exchange(
      frame("PUB a _INBOX.a.1", "x") + frame("PUB b _INBOX.a.2", "y"),
      frame("MSG _INBOX.a.2 1", "second\r\n") + "PING\r\n" + frame("MSG _INBOX.a.1 1", "first"));
  ASSERT_EQ(list.events.size(), 2u);
  EXPECT_EQ(list.events[0].result.text, "first");
  EXPECT_EQ(list.events[1].result.text, "second..");
}

TEST_F(NatsBytes, ADeliveryIsReceivedAndAPublicationAwaitsNothing) {
  exchange("SUB jobs workers 2\r\n" + frame("pub jobs", "1"),
           frame("MSG jobs 2", "1") +
               frame("MSG $KV.locks.job 3 $JS.ACK.KV_locks.c.1.8.1.99.0", "", deletion));
  ASSERT_EQ(list.events.size(), 4u);
  EXPECT_EQ(list.events[0].action, Event::Action::subscribe);
  EXPECT_TRUE(list.events[1].result.is_ok());
  EXPECT_EQ(list.events[2].action, Event::Action::received);
  EXPECT_EQ(list.events[3].text, "learns that locks.job was deleted at revision 8");
  EXPECT_EQ(locks_of(write(expecting(8), stored(9))), std::vector{Lock::acquire});
}

TEST_F(NatsBytes, TlsAndWrongSizesEndTheDecoding) {
  for (const char* bytes : {"\x16\x03\x01", "PUB a 1\r\nab\r\n", "HPUB a 9 2\r\nab\r\n"}) {
    Conversation other(list);
    connect(other);
    other.from_client(bytes);
    EXPECT_FALSE(other.is_readable()) << bytes;
  }
}

TEST_F(NatsBytes, OnlyAWholeRequestIsSpoiled) {
  std::string bytes = frame("PUB log", "x") + frame("PUB $KV.a.b _INBOX.a.b", "x");
  std::string part = bytes.substr(0, bytes.size() - 1);
  EXPECT_FALSE(spoil_nats_request(part));
  EXPECT_TRUE(spoil_nats_request(bytes));
  EXPECT_EQ(bytes, frame("PUB log", "x") + frame("PUB ~KV.a.b _INBOX.a.b", "x"));
}

}  // namespace
}  // namespace lockstep::protocols
