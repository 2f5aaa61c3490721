// `lockstep test` on the catalog: no correct lock is a bug, and the buggy variants are.
#include <set>

#include "backends/backend.hpp"
#include "harness/catalog/defects.hpp"
#include "tests/cli/output_text.hpp"

namespace lockstep {
namespace {

/// Model-labelled from each lock's description. All other locks of the catalog count as buggy.
/// Section 2.4 of the Chubby paper allows the check that chubby-sequencer-cached makes.
const std::set<std::string_view> correct_locks{"redis-setpx",
                                               "redis-setpx-lease",
                                               "redis-watchdog",
                                               "redis-watchdog-notify",
                                               "redis-watchdog-lease",
                                               "redis-fence-atomic",
                                               "redis-failover",
                                               "redis-wait",
                                               "redis-blpop",
                                               "redis-fair",
                                               "redis-reentrant",
                                               "redis-fenced",
                                               "redis-local-first",
                                               "sem-zset-lua",
                                               "redlock",
                                               "redlock-delayed-restart",
                                               "redlock-extend",
                                               "k8s-lease",
                                               "dynamodb-lock",
                                               "azure-blob-lease",
                                               "pg-session",
                                               "pg-session-same-conn",
                                               "pg-xact",
                                               "pg-for-update",
                                               "row-ttl-dbtime",
                                               "mysql-getlock",
                                               "mssql-applock",
                                               "zk-ephemeral-owned",
                                               "zk-seq",
                                               "zk-seq-suspend",
                                               "zk-seq-herd",
                                               "zk-rw",
                                               "zk-reentrant",
                                               "zk-leader-latch",
                                               "zk-leader-selector",
                                               "sem-zk-v2",
                                               "kazoo-semaphore",
                                               "etcd-mutex",
                                               "etcd-election",
                                               "etcd-mutex-guarded",
                                               "etcd-session-done",
                                               "sem-etcd-kth",
                                               "k8s-lease-etcd",
                                               "raft-lock",
                                               "consul-lock",
                                               "consul-api-lock",
                                               "chubby",
                                               "gcs-lock",
                                               "consul-no-lock-delay",
                                               "chubby-no-lock-delay",
                                               "chubby-sequencer-cached"};

/// Buggy variants that `lockstep test` reports as only a risk. With the faults that their type
/// tolerates, the search finds no run in which their mistake reaches a client.
const std::set<std::string_view> missed_locks{"etcd-wait-rev", "raft-commit-old-term"};

void expect_right_status(const std::string& lock) {
  const bool is_bug = !correct_locks.contains(lock);
  // Only a search that finds its bug ends early.
  const bool ends_early = is_bug && !missed_locks.contains(lock);
  const std::uint64_t runs = ends_early ? 9000 : 400;
  const nlohmann::json result =
      run_json({"test", lock, "--budget", "1h", "--runs", std::to_string(runs)});
  if (missed_locks.contains(lock)) {
    EXPECT_EQ(result.at("status"), "risk") << lock << " is a known miss; remove it from the list";
  } else if (is_bug) {
    EXPECT_EQ(result.at("status"), "bug") << lock;
    EXPECT_EQ(result.at("findings").at(0).at("fix").at("verified"), true) << lock;
  } else {
    EXPECT_THAT(result.at("status"), testing::AnyOf("risk", "pass")) << result.dump(2);
  }
}

TEST(CatalogDefects, EachBuggyVariantNamesItsDefectAndACorrectLock) {
  for (const Backend& lock : all_backends()) {
    const Defect* const defect = defect_of(lock.name);
    EXPECT_EQ(defect == nullptr, correct_locks.contains(lock.name)) << lock.name;
    if (defect == nullptr) continue;
    EXPECT_TRUE(defect->description.ends_with('.') && defect->fix.ends_with('.')) << lock.name;
    EXPECT_TRUE(correct_locks.contains(defect->corrected)) << lock.name;
  }
}

TEST(CatalogDefects, SLOW_TheFixIsAboutTheDefectAndItsCommandShowsNoBug) {
  const nlohmann::json fix =
      run_json({"test", "redis-setpx-pid", "--quick"}).at("findings").at(0).at("fix");
  EXPECT_THAT(fix.at("text").get<std::string>(),
              testing::HasSubstr(defect_of("redis-setpx-pid")->fix));
  std::vector<std::string> words = split_at(fix.at("command").get<std::string>() + " --quick", " ");
  words.erase(words.begin());
  EXPECT_EQ(run_json(words).at("status"), "risk");
}

TEST(CatalogDefects, SLOW_AQuickTestTriesTheLocksPublishedScenario) {
  EXPECT_EQ(run_json({"test", "etcd-renew-after-revoke", "--quick"}).at("status"), "bug");
}

TEST(CatalogStatuses, SLOW_WhatNoLeaseOfThatDesignCouldAvoidIsARisk) {
  for (const auto& [lock, fault] : {std::pair("gcs-lock", "client-clock-jump"),
                                    {"consul-no-lock-delay", "pause"},
                                    {"tutorial-redis-lock", "pause"}})
    EXPECT_EQ(run_json({"test", lock, "--quick", "--faults", fault}).at("status"), "risk") << lock;
}

TEST(CatalogStatuses, SLOW_ReplicatedLocksHaveTrialsForTheFaultsOfTheirServers) {
  for (const auto& [lock, fault] : {std::pair("zk-seq", "failover"),
                                    {"redis-wait", "failover"},
                                    {"raft-lock", "server-partition"}})
    EXPECT_EQ(run_json({"test", lock, "--quick", "--faults", fault}).at("unknown"), "") << lock;
  for (const Backend& lock : all_backends())
    EXPECT_TRUE(!lock.replicated || lock.fail_over != nullptr) << lock.name;
}

constexpr std::size_t shards = 14;

class TestOfCatalog : public testing::TestWithParam<std::size_t> {};

TEST_P(TestOfCatalog, SLOW_ReportsABugOnlyForABuggyVariant) {
  const auto& locks = all_backends();
  for (std::size_t i = GetParam(); i < locks.size(); i += shards)
    expect_right_status(std::string(locks[i].name));
}

TEST(CatalogStatuses, ABuggyVariantIsABugAndItsCorrectLockIsNot) {
  expect_right_status("redis-setpx-del");
  expect_right_status("redis-setpx");
}

INSTANTIATE_TEST_SUITE_P(Each, TestOfCatalog, testing::Range<std::size_t>(0, shards));

}  // namespace
}  // namespace lockstep
