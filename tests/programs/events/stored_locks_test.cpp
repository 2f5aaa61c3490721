// The locks in stores whose API is HTTP.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/programs/events/test_network.hpp"

namespace lockstep::events {
namespace {

class LocksOverHttp : public testing::Test, public TestNetwork {
 protected:
  void http(Connection& client, const std::string& line, const std::string& headers,
            const std::string& body, int status, const std::string& answer = "") {
    exchange(
        client,
        fmt::format("{} HTTP/1.1\r\n{}Content-Length: {}\r\n\r\n{}", line, headers, body.size(),
                    body),
        fmt::format("HTTP/1.1 {} \r\nContent-Length: {}\r\n\r\n{}", status, answer.size(), answer));
  }
  void s3(Connection& client, const std::string& method, const std::string& condition,
          const std::string& body = "", int status = 200) {
    http(client, method + " /b/job",
         "Authorization: AWS a:b\r\n" + condition + (condition.empty() ? "" : "\r\n"), body,
         status);
  }
  void lease(Connection& client, const std::string& method, const std::string& holder,
             int status = 200) {
    http(client, method + " /apis/coordination.k8s.io/v1/namespaces/a/leases/job", "",
         fmt::format(R"({{"metadata":{{{}}},"spec":{{"holderIdentity":"{}"{}}}}})",
                     method == "PUT" ? R"("resourceVersion":"1")" : "", holder,
                     method == "PUT" ? R"(,"leaseDurationSeconds":15)" : ""),
         status, status == 409 ? R"({"kind":"Status","reason":"Conflict"})" : "{}");
  }
  void dynamodb(Connection& client, const std::string& operation, const std::string& members,
                bool holds = true) {
    http(client, "POST /", "X-Amz-Target: DynamoDB_20120810." + operation + "\r\n",
         R"({"TableName":"locks",)" + members + "}", holds ? 200 : 400,
         holds ? "{}" : R"({"__type":"a#ConditionalCheckFailedException"})");
  }
  void put_lease(Connection& client, const std::string& owner) {
    const auto now = clock().time_since_epoch() / 1s;
    dynamodb(client, "PutItem",
             fmt::format(R"("Item":{{"id":{{"S":"job"}},"o":{{"S":"{}"}},"t":{{"N":"{}"}}}},)"
                         R"("ConditionExpression":"attribute_not_exists(id) OR t < :now",)"
                         R"("ExpressionAttributeValues":{{":now":{{"N":"{}"}}}})",
                         owner, now + 10, now));
  }

  const std::string if_absent = "If-None-Match: *";
  const std::string if_same = "If-Match: \"e\"";
  Connection& one = connect("app-1", "store");
  Connection& two = connect("app-2", "store");
};

TEST_F(LocksOverHttp, AnItemWithADeadlineIsALeaseWhoseKeyOnlyItsReleaseShows) {
  put_lease(one, "a");
  wait(12s);
  put_lease(two, "b");
  for (Connection* client : {&one, &two}) {
    dynamodb(*client, "DeleteItem",
             R"("Key":{"id":{"S":"job"}},"Expected":{"o":{"Value":{"S":"x"}}})", client == &two);
  }
  const locks::InferredLocks locks = finish();
  ASSERT_EQ(locks.grants.size(), 2U);
  const locks::Grant& first = locks.grants[0];
  EXPECT_EQ(std::tie(first.lock, first.hold.lease, first.hold.loss, first.origin),
            std::tuple("locks/job", 10s, GrantLoss::expired, HoldOrigin::lock_key));
  EXPECT_GT(first.to, locks.grants[1].from);
  EXPECT_EQ(log().events[0].accesses[0].where.at(0).value.bytes, "job");
}

TEST_F(LocksOverHttp, OneCompareAndSwapRenewsReleasesOrTakesOver) {
  s3(one, "PUT", if_absent, R"({"owner":"a","n":1})");
  s3(one, "PUT", if_same, R"({"owner":"a","n":2})");
  s3(one, "PUT", if_same, R"({"owner":null,"n":3})");
  s3(two, "PUT", if_same, R"({"owner":"b","n":4})");
  for (int i = 0; i < 2; ++i, wait(5s)) s3(one, "GET", "");
  s3(one, "PUT", if_same, R"({"owner":"a","n":5})");
  s3(two, "PUT", if_same, R"({"owner":null,"n":5})", 412);
  const locks::InferredLocks locks = finish();
  ASSERT_EQ(locks.grants.size(), 3U);
  EXPECT_EQ(log().events[1].locks.at(0).kind, LockOperation::Kind::renew);
  EXPECT_EQ(locks.grants[0].hold.release, 2U);
  EXPECT_EQ(std::tie(locks.grants[1].hold.loss, locks.grants[1].hold.release),
            std::tuple(GrantLoss::expired, 7U));
}

TEST_F(LocksOverHttp, OptimisticConcurrencyHasNoSecondHolder) {
  s3(one, "PUT", if_absent, R"({"n":1})");
  s3(two, "GET", "");
  s3(two, "PUT", if_same, R"({"n":2})");
  s3(one, "DELETE", "");
  EXPECT_EQ(finish().grants.size(), 1U);
}

TEST_F(LocksOverHttp, APatchThatOverwritesAFreshLeaseIsNoExpiry) {
  lease(one, "PUT", "a");
  lease(one, "PUT", "a");
  wait(1s);
  lease(two, "PATCH", "b");
  lease(one, "PUT", "", 409);
  const locks::InferredLocks locks = finish();
  ASSERT_EQ(locks.grants.size(), 2U);
  const locks::Grant& first = locks.grants[0];
  EXPECT_THAT(first.renewals, testing::ElementsAre(1));
  EXPECT_EQ(std::tie(first.hold.loss, first.hold.deleted_by), std::tuple(GrantLoss::deleted, 2U));
  EXPECT_EQ(locks.grants[1].hold.lease, 15s);
}

TEST_F(LocksOverHttp, ALateRenewalKeepsALeaseThatNobodyTook) {
  lease(one, "PUT", "a");
  wait(20s);
  lease(one, "PUT", "a");
  const locks::InferredLocks locks = finish();
  ASSERT_EQ(locks.grants.size(), 1U);
  EXPECT_EQ(locks.grants[0].end, BeliefEnd::run_ended);
}

TEST_F(LocksOverHttp, ASessionOfConsulRenewsAndReleasesItsKeys) {
  http(one, "PUT /v1/session/create", "", R"({"TTL":"1m0s"})", 200, R"({"ID":"s"})");
  http(one, "PUT /v1/kv/job?acquire=s", "", "", 200, "true");
  http(two, "PUT /v1/kv/job?acquire=t", "", "", 200, "false");
  http(one, "PUT /v1/session/renew/s", "", "", 200, R"([{"TTL":"1m0s"}])");
  http(one, "PUT /v1/session/destroy/s", "", "", 200, "true");
  const locks::InferredLocks locks = finish();
  ASSERT_EQ(locks.grants.size(), 1U);
  EXPECT_EQ(std::tie(locks.grants[0].hold.lease, locks.grants[0].hold.release),
            std::tuple(60s, 4U));
  EXPECT_THAT(locks.grants[0].renewals, testing::ElementsAre(3));
}

TEST_F(LocksOverHttp, TheEndOfAnExpiredSessionOfConsulLeavesTheNextHolderAlone) {
  http(one, "PUT /v1/session/create", "", R"({"TTL":"10s"})", 200, R"({"ID":"s"})");
  http(one, "PUT /v1/kv/job?acquire=s", "", "", 200, "true");
  wait(25s);
  http(two, "PUT /v1/kv/job?acquire=t", "", "", 200, "true");
  http(one, "PUT /v1/session/destroy/s", "", "", 200, "true");
  const locks::InferredLocks locks = finish();
  ASSERT_EQ(locks.grants.size(), 2U);
  EXPECT_FALSE(locks.grants[1].hold.deleted_by);
}

TEST_F(LocksOverHttp, AnApplicationIsNoStoreWhateverItsPathsAre) {
  lease(connect("app-1", "app-2"), "PUT", "a");
  EXPECT_EQ(log().events.at(0).protocol, Protocol::http);
}

}  // namespace
}  // namespace lockstep::events
