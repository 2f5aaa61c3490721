#include "harness/assess/status/applicable_faults.hpp"

#include <gmock/gmock.h>

#include "harness/run.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::assess {
namespace {

/// Of the faults that need a protocol or a cluster.
std::vector<std::string_view> special_faults_of(const TargetParts& parts) {
  std::vector<std::string_view> names;
  for (const FaultId fault : {FaultId::redis_error, FaultId::sql_error, FaultId::http_error,
                              FaultId::server_partition, FaultId::membership}) {
    if (could_apply(fault, parts)) names.push_back(name_of(fault));
  }
  return names;
}

TEST(ApplicableFaults, AModelHasThoseOfItsServers) {
  const auto faults_of = [](const char* lock) {
    Scenario base;
    base.lock = lock;
    fill_defaults(base);
    return special_faults_of(parts_of(base, {}));
  };
  EXPECT_THAT(faults_of("redlock"), testing::ElementsAre("redis-error"));
  EXPECT_THAT(faults_of("pg-xact"), testing::ElementsAre("sql-error"));
  EXPECT_THAT(faults_of("dynamodb-lock"), testing::ElementsAre("http-error"));
  EXPECT_THAT(faults_of("zk-seq"), testing::ElementsAre("server-partition", "membership"));
}

TEST(ApplicableFaults, AProgramHasThoseOfTheProtocolsThatAnyRunUsed) {
  const Scenario base = tests::FakeApplication::scenario();
  TestEvidence evidence{.protocols = {Protocol::redis}};
  EXPECT_THAT(special_faults_of(parts_of(base, evidence)), testing::ElementsAre("redis-error"));
  evidence.add({.protocols = {Protocol::mysql}, .has_linked_servers = true});
  EXPECT_THAT(special_faults_of(parts_of(base, evidence)),
              testing::ElementsAre("redis-error", "sql-error", "server-partition"));
}

}  // namespace
}  // namespace lockstep::assess
