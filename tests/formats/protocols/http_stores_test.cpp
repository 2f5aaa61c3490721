// The recordings are the fuzzer's seeds: boto3 with moto, Consul 1.7.3, and kube-scheduler with the
// API server of Kubernetes 1.34.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

#include "formats/protocols/conversation.hpp"
#include "formats/protocols/request_kind.hpp"

namespace lockstep::protocols {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

/// Decodes a recording at the server's end, and what the client gets at its own end.
struct RecordedStore {
  /// The call with this shape fails. The bytes come in pieces of at most this size.
  explicit RecordedStore(const std::string& name, const std::string& failing = "",
                         std::size_t piece = 1 << 20) {
    std::ifstream file(LOCKSTEP_SOURCE_DIR "/tests/fuzz/corpus/http_stores/" + name);
    const std::string all{std::istreambuf_iterator<char>(file), {}};
    std::string_view rest = all;
    for (bool is_reply = false, has_failed = false; !rest.empty();) {
      const std::size_t end = std::min({rest.find("\n<\n"), rest.find("\n>\n"), rest.size()});
      for (std::size_t at = 0; at < end; at += piece) {
        const std::string bytes(rest.substr(at, std::min(piece, end - at)));
        if (is_reply) {
          at_server.from_server(bytes);
          at_client.from_server(at_server.take_altered_replies().value_or(bytes));
          continue;
        }
        at_server.from_client(bytes);
        at_client.from_client(bytes);
        for (const Event& event : real.events)
          has_failed = has_failed || (event.shape == failing && at_server.fail_call(event));
      }
      is_reply = rest.substr(end).starts_with("\n<\n");
      rest.remove_prefix(std::min(end + 3, rest.size()));
    }
  }

  std::vector<std::string> lines() const {
    std::vector<std::string> all;
    for (const Event& event : real.events) {
      const bool has_effect = !event.accesses.empty() && event.accesses[0].has_effect;
      all.push_back(event.shape + (has_effect ? "" : " -> " + event.result.code));
    }
    return all;
  }
  static const Event& find(const EventList& list, const std::string& shape) {
    return list.events.at(static_cast<std::size_t>(
        std::ranges::find(list.events, shape, &Event::shape) - list.events.begin()));
  }

  EventList real;
  EventList seen;
  Conversation at_server{real};
  Conversation at_client{seen};
};

Event decoded_request(const std::string& head, const std::string& body = "") {
  EventList list;
  list.now = WallTime(1'700'000'000s);
  Conversation(list).from_client(head + "\r\nContent-Length: " + std::to_string(body.size()) +
                                 "\r\n\r\n" + body);
  return list.events.at(0);
}

DataAccess item_access(const std::string& operation, const std::string& members) {
  return decoded_request("POST / HTTP/1.1\r\nX-Amz-Target: DynamoDB_20120810." + operation,
                         R"({"TableName":"t","ExpressionAttributeValues":)"
                         R"({":a":{"S":"a"},":now":{"N":"1700000000"}},)" +
                             members + "}")
      .accesses.at(0);
}

TEST(HttpStores, EachOperationOfDynamoDbHasItsOwnShape) {
  const RecordedStore store("dynamodb");
  EXPECT_THAT(
      store.lines(),
      ElementsAre("CreateTable locks -> 200", "PutItem locks if attribute_not_exists(id)",
                  "PutItem locks if attribute_not_exists(id) -> ConditionalCheckFailedException",
                  "GetItem locks",
                  "UpdateItem locks SET beats = if_not_exists(beats, ?) + ? if owner = ?",
                  "TransactWriteItems ConditionCheck locks if owner = ?; Put locks -> "
                  "TransactionCanceledException",
                  "DeleteItem locks if owner = ?", "GetItem locks -> 200"));
  EXPECT_EQ(store.real.events[1].accesses[0].kind, DataAccess::Kind::create);
  EXPECT_EQ(store.real.events[3].result.text, "id = 'job', owner = 'a'");
  EXPECT_EQ(store.real.events[4].accesses[0].kind, DataAccess::Kind::adjust);
  EXPECT_EQ(store.real.events[6].text, "DeleteItem locks (id = 'job') if owner = 'a'");
}

TEST(HttpStores, OnlyTheEqualitiesThatMustHoldAreInWhere) {
  const std::string key = R"("Key":{"id":{"S":"k"}},)";
  const DataAccess both = item_access(
      "DeleteItem", key + R"x("ConditionExpression":"(:a = o AND n BETWEEN :a AND :a)")x");
  ASSERT_EQ(both.where.size(), 2U);
  EXPECT_EQ(std::tuple(both.key_fields, both.where[1].name, both.has_other_condition),
            std::tuple(1U, "o", true));
  const DataAccess either = item_access(
      "UpdateItem",
      key + R"("ConditionExpression":"attribute_not_exists(id) or o = :a or t < :now")");
  EXPECT_EQ(either.where.size(), 1U);
  EXPECT_TRUE(either.is_conditional && either.admits_absence && either.earlier_than);
  EXPECT_FALSE(item_access("DeleteItem", key + R"("ReturnValues":"NONE")").is_conditional);
  EXPECT_EQ(
      item_access("PutItem", R"("Item":{"id":{"S":"k"}},"Expected":{"id":{"Exists":false}})").kind,
      DataAccess::Kind::create);
}

TEST(HttpStores, S3HasItsConditionsInHeaders) {
  const RecordedStore store("s3");
  EXPECT_THAT(store.lines(),
              ElementsAre("CreateBucket state -> 200", "PutObject state/job.lock if absent",
                          "PutObject state/job.lock if absent -> PreconditionFailed",
                          "GetObject state/job.lock", "PutObject state/job.lock if ETag = ?",
                          "ListObjects state/job", "DeleteObject state/job.lock",
                          "HeadObject state/job.lock -> NoSuchKey"));
  EXPECT_EQ(store.real.events[1].text, "PutObject state/job.lock if absent: owner = 'a'");
  EXPECT_FALSE(store.real.events[6].accesses[0].is_conditional);
}

TEST(HttpStores, AnObjectOfS3MayComeInSignedChunksToTheHostOfItsBucket) {
  EXPECT_EQ(decoded_request("PUT /a%20b HTTP/1.1\r\nHost: state.s3.amazonaws.com\r\n"
                            "Authorization: AWS4-HMAC-SHA256 Credential=a/1/r/s3/aws4_request\r\n"
                            "x-amz-content-sha256: STREAMING-AWS4-HMAC-SHA256-PAYLOAD",
                            "2;chunk-signature=0\r\nme\r\n0;chunk-signature=1\r\n\r\n")
                .text,
            "PutObject state/a b: body = 'me'");
}

TEST(HttpStores, ConsulRefusesWithTheStatus200) {
  const RecordedStore store("consul");
  EXPECT_THAT(store.lines(),
              ElementsAre("create session", "create session", "acquire job", "acquire job -> false",
                          "get job", "renew session", "release job if Session = ?",
                          "txn set n if ModifyIndex = ? -> 409", "destroy session",
                          "renew session -> 404"));
  EXPECT_THAT(store.real.events[4].result.text, HasSubstr("Value = 'a', Session = '"));
  EXPECT_EQ(store.real.events[5].accesses[0].ttl, 15s);
}

TEST(HttpStores, ClientGoSendsProtobufOverHttp2) {
  const RecordedStore store("kubernetes");
  EXPECT_EQ(store.at_server.protocol(), Protocol::kubernetes);
  EXPECT_THAT(store.lines(), Contains("get leases/kube-scheduler -> NotFound"));
  EXPECT_THAT(store.find(store.real, "update leases/kube-scheduler if resourceVersion = ?").text,
              HasSubstr("holderIdentity = 'app-1_"));
  EXPECT_THAT(store.find(store.real, "notification that one of namespaces was added").text,
              HasSubstr("namespaces/shop"));
}

TEST(HttpStores, TheCachesOfAControllerShareTheirShapes) {
  const RecordedStore store("kubernetes");
  std::set<std::string> shapes;
  for (const Event& event : store.real.events) {
    if (event.name == "LIST" || event.name == "WATCH") shapes.insert(event.shape);
  }
  EXPECT_THAT(shapes, ElementsAre("list a built-in resource", "watch a built-in resource"));
}

TEST(HttpStores, APatchIsConditionalOnlyWithAVersionOrATest) {
  const auto patch = [](const std::string& body) {
    return decoded_request("PATCH /apis/coordination.k8s.io/v1/namespaces/a/leases/job HTTP/1.1",
                           body);
  };
  EXPECT_EQ(patch(R"({"spec":{"holderIdentity":"me"}})").text,
            "patch leases/a/job: holderIdentity = 'me'");
  EXPECT_FALSE(patch(R"({"spec":{"holderIdentity":"me"}})").accesses.at(0).is_conditional);
  EXPECT_TRUE(patch(R"({"metadata":{"resourceVersion":"7"}})").accesses.at(0).is_conditional);
  EXPECT_EQ(patch(R"([{"op":"test","path":"/spec/holderIdentity","value":"you"}])").shape,
            "patch leases/job if holderIdentity = ?");
}

TEST(HttpStores, SimilarPathsOfOtherServersStayPlainHttp) {
  for (const char* head : {"GET /api/v1/services HTTP/1.1", "PUT /state/job.lock HTTP/1.1",
                           "GET /v1/kv/a HTTP/1.1\r\nX-Vault-Token: t"})
    EXPECT_EQ(decoded_request(head).protocol, Protocol::http) << head;
}

TEST(HttpStores, SplittingTheBytesChangesNothing) {
  for (const char* name : {"dynamodb", "s3", "consul", "kubernetes"})
    EXPECT_EQ(RecordedStore(name, "", 1).lines(), RecordedStore(name).lines()) << name;
}

TEST(HttpStores, AFailedCallTakesEffectAndReturnsTheErrorOfItsStore) {
  for (const auto& [name, shape, code] :
       {std::tuple("dynamodb", "PutItem locks if attribute_not_exists(id)", "InternalServerError"),
        std::tuple("s3", "PutObject state/job.lock if absent", "InternalError"),
        std::tuple("consul", "acquire job", "500"),
        std::tuple("kubernetes", "create leases/kube-scheduler", "Timeout")}) {
    const RecordedStore store(name, shape);
    EXPECT_EQ(store.find(store.seen, shape).result.code, code);
    EXPECT_TRUE(store.find(store.real, shape).result.is_error());
    EXPECT_TRUE(store.find(store.real, shape).accesses.at(0).has_effect);
  }
}

TEST(HttpStores, TheOtherStreamsOfHttp2OutliveAFailedCall) {
  for (const std::size_t piece : {1U, 1U << 20}) {
    const RecordedStore store("kubernetes", "get leases/kube-scheduler", piece);
    EXPECT_TRUE(store.at_client.is_readable());
    ASSERT_EQ(store.seen.events.size(), store.real.events.size());
    for (const Event& event : store.real.events)
      EXPECT_EQ(store.seen.events[event.index].result.text, event.result.text);
  }
}

TEST(HttpStores, OneUrlHidesOperationsButNotValues) {
  EXPECT_NE(operation_in_body(R"({"method":"lock"})"), operation_in_body(R"({"method":"unlock"})"));
  EXPECT_NE(operation_in_body("Action=Send&a=1"), operation_in_body("Action=Receive&a=1"));
  EXPECT_EQ(operation_in_body(R"({"user":"ann"})"), operation_in_body(R"({"user":"bo","n":1})"));
}

}  // namespace
}  // namespace lockstep::protocols
