// Decoding the connections of ZooKeeper and etcd.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "formats/protocols/conversation.hpp"
#include "tests/formats/protocols/coordination_messages.hpp"

namespace lockstep::protocols {
namespace {

using testing::ElementsAre;
namespace grpc = wire::grpc;
namespace jute = wire::jute;

class CoordinationBytes : public testing::Test {
 protected:
  /// Feeds one byte at a time, because TCP may split messages anywhere.
  void exchange(const std::string& request, const std::string& reply) {
    for (const char byte : request) conversation.from_client({&byte, 1});
    for (const char byte : reply) conversation.from_server({&byte, 1});
  }
  /// Those of the events that can be points or evidence.
  std::vector<std::string> texts() const {
    std::vector<std::string> all;
    for (const Event& one : list.events) {
      if (is_preamble(one)) continue;
      all.push_back(one.text + (one.result.text.empty() ? "" : " -> ") + one.result.text);
    }
    return all;
  }
  const Event& last() const { return list.events.back(); }

  EventList list;
  Conversation conversation{list};
};

TEST_F(CoordinationBytes, AZookeeperQueueIsReadableWithoutItsPings) {
  exchange(jute::connect(), jute::session(7));
  exchange(jute::request(1, jute::node("/q/n-", 3)), jute::reply(jute::sized("/q/n-0000000010")));
  exchange(jute::request(8, jute::sized("/q") + '\0') + jute::request(11, "", -2),
           jute::reply("", 0, -2) + jute::reply(jute::children({"n-0000000010", "z-0000000009"})));
  exchange(jute::request(3, jute::sized("/q/z-0000000009") + '\1'),
           jute::deleted("/q/z-0000000009") + jute::reply("", -101));
  EXPECT_THAT(texts(), ElementsAre("create /q/n- ephemeral sequential -> n-…10",
                                   "getChildren /q -> z-…9, n-…10", "exists /q/z-…9 watch -> no",
                                   "learns that /q/z-…9 was deleted"));
}

TEST(ZookeeperConnect, IsRecognizedWhateverTheLengthOfItsPassword) {
  const auto protocol_of = [](std::size_t length, const std::string& rest) {
    EventList list;
    Conversation conversation(list);
    conversation.from_client(jute::sized(std::string(12, '\0') + jute::int32(4000) +
                                         std::string(8, '\0') +
                                         jute::sized(std::string(length, '\0')) + rest));
    return conversation.protocol();
  };
  for (const std::size_t length : {0u, 1u, 2u, 15u, 16u, 32u}) {
    EXPECT_EQ(protocol_of(length, ""), Protocol::zookeeper) << length;
    EXPECT_EQ(protocol_of(length, "\1"), Protocol::zookeeper) << length;
    EXPECT_EQ(protocol_of(length, "more"), Protocol::unknown) << length;
  }
}

TEST_F(CoordinationBytes, AUuidWithALetterGroupIsNoPartOfAShape) {
  exchange(jute::connect() +
               jute::request(1, jute::node("/q/_c_0a1b2c3d-face-4abc-beef-0123456789ab-lock-", 3)),
           "");
  EXPECT_EQ(last().shape, "create /q/_c_?lock- ephemeral sequential");
}

TEST_F(CoordinationBytes, AMultiTakesEffectWhollyOrNotAtAll) {
  const std::string end = jute::part(-1, true);
  const std::string multi =
      jute::request(14, jute::part(5) + jute::sized("/n") + jute::sized("8") + jute::int32(2) +
                            jute::part(1) + jute::node("/a", 1) + end);
  exchange(jute::connect(), jute::session(7));
  exchange(multi, jute::reply(jute::part(5) + std::string(68, '\0') + jute::part(1) +
                              jute::sized("/a") + end));
  EXPECT_EQ(last().text, "multi setData /n \"8\" if version 2, create /a ephemeral");
  EXPECT_EQ(last().facts.at(0).key, "/a");
  exchange(multi,
           jute::reply(jute::part(-1) + jute::int32(0) + jute::part(-1) + jute::int32(-110) + end));
  EXPECT_EQ(last().result.code, "NodeExists");
  EXPECT_FALSE(last().accesses.at(0).has_effect);
}

TEST_F(CoordinationBytes, AnExpiredSessionIsAnErrorAndALoginHasNoPassword) {
  exchange(jute::connect(7), jute::session(0, 0));
  EXPECT_EQ(last().result.code, "SessionExpired");
  exchange(jute::request(100, jute::int32(0) + jute::sized("digest") + jute::sized("a:b"), -4), "");
  EXPECT_EQ(last().text, "auth");
}

TEST_F(CoordinationBytes, ATruncatedRecordEndsTheDecoding) {
  exchange(jute::connect() + jute::request(4, jute::int32(99)), "");
  EXPECT_EQ(last().action, Event::Action::sent);
}

TEST_F(CoordinationBytes, EtcdMaySpeakFirstAndAnswerOutOfOrder) {
  exchange("", grpc::settings());
  exchange(grpc::preface() + grpc::call(1, "/etcdserverpb.KV/Txn", grpc::put_if_absent("a", 7)) +
               grpc::frame(1, 4, 3, "\xbe") + grpc::message(3, grpc::put_if_absent("b", 7)),
           grpc::message(3, "") + grpc::message(1, grpc::was_put(5)));
  EXPECT_THAT(texts(), ElementsAre("txn put a \"\" with lease if no a -> OK",
                                   "txn put b \"\" with lease if no b -> failed"));
}

TEST_F(CoordinationBytes, HeadersAndMessagesMaySpanPaddedFrames) {
  const std::string path = grpc::header(":path", "/v3electionpb.Election/Campaign");
  exchange(grpc::preface() + grpc::frame(1, 0, 1, path.substr(0, 9)) +
               grpc::frame(9, 4, 1, path.substr(9)) +
               grpc::frame(0, 8, 1, "\2" + wire::big_endian(5, 5) + "..") +
               grpc::frame(0, 1, 1, grpc::field(1, "job")),
           grpc::frame(1, 5, 1, grpc::header("grpc-status", "14")));
  EXPECT_THAT(texts(), ElementsAre("campaign job -> Unavailable"));
}

TEST_F(CoordinationBytes, AWatchOfEtcdIsReadableWithoutTheKeepAlives) {
  const std::string key = grpc::field(1, "job");
  exchange(grpc::preface() + grpc::call(1, "/etcdserverpb.Watch/Watch", grpc::field(1, key)) +
               grpc::call(3, "/etcdserverpb.Lease/LeaseKeepAlive", grpc::number(1, 7)),
           grpc::message(1, grpc::number(3, 1)) + grpc::message(3, grpc::number(3, 4)) +
               grpc::message(1, grpc::field(11, grpc::number(1, 1) + grpc::field(2, key))));
  EXPECT_THAT(texts(), ElementsAre("watch job -> OK", "learns that job was deleted"));
}

TEST_F(CoordinationBytes, AnotherGrpcServiceStaysBytes) {
  exchange(grpc::preface() + grpc::call(1, "/shop.Orders/Put", ""), "");
  EXPECT_EQ(conversation.protocol(), Protocol::unknown);
  EXPECT_EQ(last().action, Event::Action::sent);
}

}  // namespace
}  // namespace lockstep::protocols
