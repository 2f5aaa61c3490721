// Tests the heuristics that extract lock events from free-form log lines.
#include "formats/logs/heuristics/lock_words.hpp"

#include <gtest/gtest.h>

#include "formats/logs/records/log_line.hpp"

namespace lockstep {
namespace {

std::string_view name_of(LockAct act) {
  switch (act) {
    case LockAct::requested: return "requested";
    case LockAct::acquired: return "acquired";
    case LockAct::refused: return "refused";
    case LockAct::released: return "released";
    case LockAct::releasing: return "releasing";
    case LockAct::release_failed: return "release failed";
    default: return "other";
  }
}

/// Returns the operation, lock, host and worker: "acquired orders by api-1 worker-3".
std::string parse(std::string_view line) {
  const std::optional<LockEvent> event = parse_lock_event(read_log_line(line, {}));
  if (!event) return "nothing";
  std::string text(name_of(event->act));
  if (!event->key.empty()) text += " " + event->key;
  if (!event->host.empty() || !event->who.empty()) text += " by";
  if (!event->host.empty()) text += " " + event->host;
  if (!event->who.empty()) text += " " + event->who;
  return text;
}

TEST(LockWords, FindsOperationLockAndOwner) {
  EXPECT_EQ(parse("2026-12-04 10:15:02.118 INFO worker-3 acquired lock orders"),
            "acquired orders by worker-3");
  EXPECT_EQ(parse("10:15:02.118 [main] INFO  locks - Released lock 'orders' after 12 ms"),
            "released orders by main");
  EXPECT_EQ(parse("2026-12-04T10:15:02Z lock orders acquired by api-2 (ttl=30s)"),
            "acquired orders by api-2");
  EXPECT_EQ(parse("10:15:02 trying to acquire lock orders owner=api-1"),
            "requested orders by api-1");
  EXPECT_EQ(parse("10:15:02 api-1 failed to acquire lock orders: timed out"),
            "refused orders by api-1");
  EXPECT_EQ(parse("10:15:02 acquired lock for job 42"), "acquired job 42");
  EXPECT_EQ(parse("10:15:02 | host-a | INFO | tryLock(orders) = true"),
            "acquired orders by host-a");
  EXPECT_EQ(parse("10:15:02 | host-a | INFO | tryLock(orders) = false"),
            "refused orders by host-a");
  EXPECT_EQ(parse("10:15:02.118 [a] INFO JobRunner - Lock [nightly] acquired by node [app-1]"),
            "acquired nightly by app-1");
}

TEST(LockWords, ParsesCommonLoggerPrefixes) {
  EXPECT_EQ(parse("2024-01-12 12:00:07.514  INFO 7 --- [ XNIO-1 task-4] c.example.Locks : "
                  "locked by key:orders:1400 with thread:XNIO-1 task-4"),
            "acquired orders:1400 by XNIO-1 task-4");
  EXPECT_EQ(parse("[pod/scheduler-0/app] I0701 11:11:34.659176       1 leaderelection.go:260] "
                  "successfully acquired lease kube-system/my-controller"),
            "acquired kube-system/my-controller by scheduler-0");
  EXPECT_EQ(parse("Dec  4 10:15:02 api-1 worker[99]: unlocked orders"),
            "released orders by api-1 worker[99]");
  EXPECT_EQ(parse("api-1  | 10:15:02.118 INFO locked orders"), "acquired orders by api-1");
  EXPECT_EQ(
      parse(
          "[2026-12-04 10:15:02,118: INFO/ForkPoolWorker-1] tasks.sync[0a1]: Lock orders acquired"),
      "acquired orders by ForkPoolWorker-1");
  EXPECT_EQ(parse("level=info ts=2026-12-04T10:15:02Z msg=\"lock acquired\" lock=orders worker=a"),
            "acquired orders by a");
  EXPECT_EQ(
      parse("2026-12-04T10:15:02Z stdout F {\"event\":\"lock_released\",\"lock\":\"orders\"}"),
      "released orders");
}

TEST(LockWords, RecognizesSynonymsOfRelease) {
  EXPECT_EQ(parse("10:15:02 [w-1] gave back the lock orders"), "released orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] let go of lock orders"), "released orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] gave up lock orders"), "released orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] returned the lock for orders"), "released orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] gave up waiting for lock orders").substr(0, 7), "refused");
}

TEST(LockWords, ErrorsWaitsAndOtherHoldersAreNotAcquisitions) {
  EXPECT_EQ(parse("E1204 10:15:40.200002 1 leaderelection.go:332] error retrieving resource lock "
                  "kube-system/ctl: Get \"https://10.96.0.1:443/apis\": context deadline exceeded")
                .substr(0, 7),
            "refused");
  EXPECT_EQ(parse("10:15:05 [b] lock orders is locked by a, skipping").substr(0, 7), "refused");
  EXPECT_EQ(parse("10:15:05 [b] waiting for lock orders to be released"), "requested orders by b");
  EXPECT_EQ(parse("10:15:05 [b] trying to release lock orders"), "nothing");
  EXPECT_EQ(parse("10:15:05 [b] lock orders taken, trying again in 5 s").substr(0, 7), "refused");
  EXPECT_EQ(parse("10:15:05 [b] new leader elected: a").substr(0, 7), "refused");
}

TEST(LockWords, NumberedEntityIsTheFallbackLockName) {
  EXPECT_EQ(parse("10:15:02 order 17: lock acquired"), "acquired order 17");
  EXPECT_EQ(parse("10:15:02 [order 17] lock acquired"), "acquired order 17");
  EXPECT_EQ(parse("10:15:02 job 17: lock acquired"), "acquired");
}

TEST(LockWords, AFieldCalledNameIsTheLockUnlessItIsTheLogger) {
  EXPECT_EQ(parse(R"({"ts":1796379300.12,"msg":"acquired lock","name":"orders"})"),
            "acquired orders");
  EXPECT_EQ(parse(R"({"name":"api","hostname":"h","pid":7,"msg":"acquired lock"})"),
            "acquired by h 7");
}

TEST(LockWords, TimestampMayPrecedeLogfmtPairs) {
  EXPECT_EQ(parse("2026-12-04T10:15:02Z host=w1 level=info msg=\"obtained lock\" lock=mail"),
            "acquired mail by w1");
}

TEST(LockWords, ParsesShedLockMessages) {
  // net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor, github.com/lukas-krecan/ShedLock
  const std::string head = "2026-12-04 10:15:02.118 DEBUG 1 --- [scheduling-1] n.j.s.core.Task : ";
  EXPECT_EQ(parse(head + "Locked 'report', lock will be held at most until 2026-12-04T10:25:02Z"),
            "acquired report by scheduling-1");
  EXPECT_EQ(parse(head + "Task finished, lock 'report' released"),
            "released report by scheduling-1");
  EXPECT_EQ(parse(head + "Not executing 'report'. It's locked.").substr(0, 7), "refused");
}

TEST(LockWords, ALeaderThatCannotRenewHasLostItsLease) {
  // k8s.io/client-go/tools/leaderelection
  EXPECT_EQ(parse("I0701 11:12:35.700300 1 leaderelection.go:285] failed to renew lease "
                  "kube-system/my-controller: timed out waiting for the condition"),
            "released kube-system/my-controller");
  EXPECT_EQ(parse("E0701 11:12:35.700120 1 leaderelection.go:332] error retrieving resource lock "
                  "kube-system/my-controller: context deadline exceeded"),
            "nothing");
}

TEST(LockWords, OtherLanguagesAreRead) {
  EXPECT_EQ(parse("10:15:02 [w-1] Sperre für orders erhalten"), "acquired orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] verrou orders libéré"), "released orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] блокировка orders получена"), "acquired orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] 释放锁orders成功"), "released orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] ロック orders を取得しました"), "acquired orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] ロック orders の取得に失敗しました").substr(0, 7), "refused");
  EXPECT_EQ(parse("10:15:02 [w-1] 락 orders 해제"), "released orders by w-1");
}

TEST(LockWords, NowHoldingAndNoLongerHoldingAreOperations) {
  EXPECT_EQ(parse("10:15:02 [w-1] now holding lock orders"), "acquired orders by w-1");
  EXPECT_EQ(parse("10:15:02 [w-1] no longer holding lock orders"), "released orders by w-1");
  EXPECT_EQ(parse("10:15:02 w-1 LOCK orders"), "acquired orders by w-1");
}

struct LineCase {
  std::string_view line;
  std::string_view expected;
};

void expect_parsed(const std::vector<LineCase>& table) {
  for (const auto& [line, expected] : table) {
    EXPECT_EQ(parse("10:15:02 INFO " + std::string(line)), expected) << line;
  }
}

TEST(LockWords, LockTypeIsNotPartOfTheName) {
  expect_parsed({
      {"Acquired lock for job dunning", "acquired job dunning"},
      {"Lock for tenant acme released", "released tenant acme"},
      {"Acquired distributed lock \"PriceImport\" in 12 ms", "acquired PriceImport"},
      {"Acquired redis lock tenant:acme", "acquired tenant:acme"},
      {"Released exclusive lock on table orders", "released table orders"},
      {"acquired the orders lock", "acquired orders"},
      {"Lock acquired, starting import", "acquired"},
      {"Import done, lock released", "released"},
  });
}

TEST(LockWords, FutureAndAttemptedOperationsAreNotCompleted) {
  expect_parsed({
      {"lock mail will be released when all 4 batches are done", "nothing"},
      {"would have acquired lock billing (dry run)", "nothing"},
      {"next attempt after lock billing is released", "nothing"},
      {"lock mail must be acquired first, waiting", "requested mail"},
      {"Lock 'TRIGGER_ACCESS' is being obtained: Manager", "requested TRIGGER_ACCESS"},
      {"releasing lock mail", "releasing mail"},
      {"could not release lock mail: connection refused, will retry", "release failed mail"},
      {"lock import acquired=false", "refused import"},
      {"acquired lock mail after 3 failed attempts", "acquired mail"},
  });
}

TEST(LockWords, RecognizesReturnsAndHandovers) {
  expect_parsed({
      {"Lock returned key=backup", "released backup"},
      {"tryLock returned false", "refused"},
      {"Disposed lock \"PriceImport\"", "released PriceImport"},
      {"Lease for partition 4 ran out", "released partition 4"},
      {"Lock 'TRIGGER_ACCESS' given to: manager-1", "acquired TRIGGER_ACCESS by manager-1"},
      {"Lock 'TRIGGER_ACCESS' returned by: manager-1", "released TRIGGER_ACCESS by manager-1"},
      {"Sperre Mahnlauf aufgehoben", "released Mahnlauf"},
  });
}

TEST(LockWords, ParsesTrailingFieldsAndNestedLines) {
  expect_parsed({
      {R"(Lock acquired {"key":"newsletter","host":"web1"})", "acquired newsletter by web1"},
      {R"(Lock released {"lock":"mail","took_ms":50000} [])", "released mail"},
      {"Lock acquired key=mail,owner=web1", "acquired mail by web1"},
      {"Lock acquired lock=\"price import\" worker=a", "acquired price import by a"},
  });
  EXPECT_EQ(parse(R"({"logStreamName":"worker/a","message":"INFO acquired lock exports\n"})"),
            "acquired exports by worker/a");
  EXPECT_EQ(parse(R"({"@t":"2026-12-04T10:00:00Z","@mt":"Acquired lock {Job}","Job":"bills"})"),
            "acquired bills");
  EXPECT_EQ(parse(R"({"msg":"lock attempt","key":"import","acquired":true,"node":"a"})"),
            "acquired import by a");
}

TEST(LockWords, ATimeInTheMessageIsNotAName) {
  EXPECT_EQ(parse("10:15:02 acquired the lock until: Fri Dec 04 12:41:10 UTC 2026"), "acquired");
}

TEST(LockWords, StartingToWaitIsARequest) {
  EXPECT_EQ(parse("10:15:02 [b] started waiting for lock orders"), "requested orders by b");
}

TEST(LockWords, UnrelatedLinesProduceNoEvent) {
  EXPECT_EQ(parse("2026-12-04 10:15:02 INFO acquired connection 7 from the pool"), "nothing");
  EXPECT_EQ(parse("2026-12-04 10:15:02 INFO blocked the clock"), "nothing");
  EXPECT_EQ(parse("2026-12-04 10:15:02 INFO the lock service is healthy"), "nothing");

  EXPECT_EQ(parse(""), "nothing");
}

}  // namespace
}  // namespace lockstep
