// What lines of logs say about locks, whoever wrote the program.
#include "formats/logs/heuristics/lock_words.hpp"

#include <gtest/gtest.h>

#include "formats/logs/records/log_line.hpp"

namespace lockstep {
namespace {

std::string_view name_of(LockAct act) {
  switch (act) {
    case LockAct::asks: return "asks";
    case LockAct::takes: return "takes";
    case LockAct::refused: return "refused";
    case LockAct::lets_go: return "lets go";
    case LockAct::leaving: return "is leaving";
    case LockAct::keeps: return "keeps";
    default: return "speaks";
  }
}

/// "takes orders by api-1 worker-3": act, lock, host and worker.
std::string meant(std::string_view line) {
  const std::optional<LockEvent> event = lock_event_in(read_log_line(line, {}));
  if (!event) return "nothing";
  std::string text(name_of(event->act));
  if (!event->key.empty()) text += " " + event->key;
  if (!event->host.empty() || !event->who.empty()) text += " by";
  if (!event->host.empty()) text += " " + event->host;
  if (!event->who.empty()) text += " " + event->who;
  return text;
}

TEST(LockWords, TheActTheLockAndItsOwnerAreFound) {
  EXPECT_EQ(meant("2026-12-04 10:15:02.118 INFO worker-3 acquired lock orders"),
            "takes orders by worker-3");
  EXPECT_EQ(meant("10:15:02.118 [main] INFO  locks - Released lock 'orders' after 12 ms"),
            "lets go orders by main");
  EXPECT_EQ(meant("2026-12-04T10:15:02Z lock orders acquired by api-2 (ttl=30s)"),
            "takes orders by api-2");
  EXPECT_EQ(meant("10:15:02 trying to acquire lock orders owner=api-1"), "asks orders by api-1");
  EXPECT_EQ(meant("10:15:02 api-1 failed to acquire lock orders: timed out"),
            "refused orders by api-1");
  EXPECT_EQ(meant("10:15:02 acquired lock for job 42"), "takes job 42");
  EXPECT_EQ(meant("10:15:02 | host-a | INFO | tryLock(orders) = true"), "takes orders by host-a");
  EXPECT_EQ(meant("10:15:02 | host-a | INFO | tryLock(orders) = false"),
            "refused orders by host-a");
  EXPECT_EQ(meant("10:15:02.118 [a] INFO JobRunner - Lock [nightly] acquired by node [app-1]"),
            "takes nightly by app-1");
}

TEST(LockWords, LoggersPutMuchBeforeTheirMessages) {
  EXPECT_EQ(meant("2024-01-12 12:00:07.514  INFO 7 --- [ XNIO-1 task-4] c.example.Locks : "
                  "locked by key:orders:1400 with thread:XNIO-1 task-4"),
            "takes orders:1400 by XNIO-1 task-4");
  EXPECT_EQ(meant("[pod/scheduler-0/app] I0701 11:11:34.659176       1 leaderelection.go:260] "
                  "successfully acquired lease kube-system/my-controller"),
            "takes kube-system/my-controller by scheduler-0");
  EXPECT_EQ(meant("Dec  4 10:15:02 api-1 worker[99]: unlocked orders"),
            "lets go orders by api-1 worker[99]");
  EXPECT_EQ(meant("api-1  | 10:15:02.118 INFO locked orders"), "takes orders by api-1");
  EXPECT_EQ(
      meant(
          "[2026-12-04 10:15:02,118: INFO/ForkPoolWorker-1] tasks.sync[0a1]: Lock orders acquired"),
      "takes orders by ForkPoolWorker-1");
  EXPECT_EQ(meant("level=info ts=2026-12-04T10:15:02Z msg=\"lock acquired\" lock=orders worker=a"),
            "takes orders by a");
  EXPECT_EQ(
      meant("2026-12-04T10:15:02Z stdout F {\"event\":\"lock_released\",\"lock\":\"orders\"}"),
      "lets go orders");
}

TEST(LockWords, ThereAreManyWordsForLettingGo) {
  EXPECT_EQ(meant("10:15:02 [w-1] gave back the lock orders"), "lets go orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] let go of lock orders"), "lets go orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] gave up lock orders"), "lets go orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] returned the lock for orders"), "lets go orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] gave up waiting for lock orders").substr(0, 7), "refused");
}

TEST(LockWords, ErrorsWaitingAndTheLocksOfOthersAreNoAcquires) {
  EXPECT_NE(meant("E1204 10:15:40.200002 1 leaderelection.go:332] error retrieving resource lock "
                  "kube-system/ctl: Get \"https://10.96.0.1:443/apis\": context deadline exceeded")
                .substr(0, 5),
            "takes");
  EXPECT_EQ(meant("10:15:05 [b] lock orders is locked by a, skipping").substr(0, 7), "refused");
  EXPECT_EQ(meant("10:15:05 [b] waiting for lock orders to be released"), "asks orders by b");
  EXPECT_EQ(meant("10:15:05 [b] trying to release lock orders"), "nothing");
  EXPECT_EQ(meant("10:15:05 [b] lock orders taken, trying again in 5 s").substr(0, 7), "refused");
  EXPECT_EQ(meant("10:15:05 [b] new leader elected: a").substr(0, 7), "refused");
}

TEST(LockWords, AThingWithANumberIsTheLockWhereNothingElseIs) {
  EXPECT_EQ(meant("10:15:02 order 17: lock acquired"), "takes order 17");
  EXPECT_EQ(meant("10:15:02 [order 17] lock acquired"), "takes order 17");
  EXPECT_EQ(meant("10:15:02 job 17: lock acquired").find("takes job"), std::string::npos);
}

TEST(LockWords, AFieldCalledNameIsTheLockUnlessItIsTheLogger) {
  EXPECT_EQ(meant(R"({"ts":1796379300.12,"msg":"acquired lock","name":"orders"})"), "takes orders");
  EXPECT_EQ(meant(R"({"name":"api","hostname":"h","pid":7,"msg":"acquired lock"})"),
            "takes by h 7");
}

TEST(LockWords, ATimeMayStandBeforeNamesAndValues) {
  EXPECT_EQ(meant("2026-12-04T10:15:02Z host=w1 level=info msg=\"obtained lock\" lock=mail"),
            "takes mail by w1");
}

TEST(LockWords, ShedLockSaysWhatItDoes) {
  // net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor, github.com/lukas-krecan/ShedLock
  const std::string head = "2026-12-04 10:15:02.118 DEBUG 1 --- [scheduling-1] n.j.s.core.Task : ";
  EXPECT_EQ(meant(head + "Locked 'report', lock will be held at most until 2026-12-04T10:25:02Z"),
            "takes report by scheduling-1");
  EXPECT_EQ(meant(head + "Task finished, lock 'report' released"),
            "lets go report by scheduling-1");
  EXPECT_EQ(meant(head + "Not executing 'report'. It's locked.").substr(0, 7), "refused");
}

TEST(LockWords, ALeaderThatCannotRenewHasLostItsLease) {
  // k8s.io/client-go/tools/leaderelection
  EXPECT_EQ(meant("I0701 11:12:35.700300 1 leaderelection.go:285] failed to renew lease "
                  "kube-system/my-controller: timed out waiting for the condition"),
            "lets go kube-system/my-controller");
  EXPECT_EQ(meant("E0701 11:12:35.700120 1 leaderelection.go:332] error retrieving resource lock "
                  "kube-system/my-controller: context deadline exceeded"),
            "nothing");
}

TEST(LockWords, OtherLanguagesAreRead) {
  EXPECT_EQ(meant("10:15:02 [w-1] Sperre für orders erhalten"), "takes orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] verrou orders libéré"), "lets go orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] блокировка orders получена"), "takes orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] 释放锁orders成功"), "lets go orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] ロック orders を取得しました"), "takes orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] ロック orders の取得に失敗しました").substr(0, 7), "refused");
  EXPECT_EQ(meant("10:15:02 [w-1] 락 orders 해제"), "lets go orders by w-1");
}

TEST(LockWords, HoldingIsNewsWhereALineSaysSo) {
  EXPECT_EQ(meant("10:15:02 [w-1] now holding lock orders"), "takes orders by w-1");
  EXPECT_EQ(meant("10:15:02 [w-1] no longer holding lock orders"), "lets go orders by w-1");
  EXPECT_EQ(meant("10:15:02 w-1 LOCK orders"), "takes orders by w-1");
}

struct Meaning {
  std::string_view line;
  std::string_view meant;
};

void each_means(const std::vector<Meaning>& table) {
  for (const auto& [line, expected] : table) {
    EXPECT_EQ(meant("10:15:02 INFO " + std::string(line)), expected) << line;
  }
}

TEST(LockWords, TheNameOfALockIsNotTheKindOfItOrOfWhatItGuards) {
  each_means({
      {"Acquired lock for job dunning", "takes job dunning"},
      {"Lock for tenant acme released", "lets go tenant acme"},
      {"Acquired distributed lock \"PriceImport\" in 12 ms", "takes PriceImport"},
      {"Acquired redis lock tenant:acme", "takes tenant:acme"},
      {"Released exclusive lock on table orders", "lets go table orders"},
      {"acquired the orders lock", "takes orders"},
      {"Lock acquired, starting import", "takes"},
      {"Import done, lock released", "lets go"},
  });
}

TEST(LockWords, WhatIsToComeOrWasOnlyTriedHasNotHappened) {
  each_means({
      {"lock mail will be released when all 4 batches are done", "nothing"},
      {"would have acquired lock billing (dry run)", "nothing"},
      {"next attempt after lock billing is released", "nothing"},
      {"lock mail must be acquired first, waiting", "asks mail"},
      {"Lock 'TRIGGER_ACCESS' is being obtained: Manager", "asks TRIGGER_ACCESS"},
      {"releasing lock mail", "is leaving mail"},
      {"could not release lock mail: connection refused, will retry", "keeps mail"},
      {"lock import acquired=false", "refused import"},
      {"acquired lock mail after 3 failed attempts", "takes mail"},
  });
}

TEST(LockWords, ALockIsGivenBackAndHandedOver) {
  each_means({
      {"Lock returned key=backup", "lets go backup"},
      {"tryLock returned false", "refused"},
      {"Disposed lock \"PriceImport\"", "lets go PriceImport"},
      {"Lease for partition 4 ran out", "lets go partition 4"},
      {"Lock 'TRIGGER_ACCESS' given to: manager-1", "takes TRIGGER_ACCESS by manager-1"},
      {"Lock 'TRIGGER_ACCESS' returned by: manager-1", "lets go TRIGGER_ACCESS by manager-1"},
      {"Sperre Mahnlauf aufgehoben", "lets go Mahnlauf"},
  });
}

TEST(LockWords, FieldsMayStandBehindTheMessageAndLinesWithinIt) {
  each_means({
      {R"(Lock acquired {"key":"newsletter","host":"web1"})", "takes newsletter by web1"},
      {R"(Lock released {"lock":"mail","took_ms":50000} [])", "lets go mail"},
      {"Lock acquired key=mail,owner=web1", "takes mail by web1"},
      {"Lock acquired lock=\"price import\" worker=a", "takes price import by a"},
  });
  EXPECT_EQ(meant(R"({"logStreamName":"worker/a","message":"INFO acquired lock exports\n"})"),
            "takes exports by worker/a");
  EXPECT_EQ(meant(R"({"@t":"2026-12-04T10:00:00Z","@mt":"Acquired lock {Job}","Job":"bills"})"),
            "takes bills");
  EXPECT_EQ(meant(R"({"msg":"lock attempt","key":"import","acquired":true,"node":"a"})"),
            "takes import by a");
}

TEST(LockWords, OtherLinesSayNothingOfLocks) {
  EXPECT_EQ(meant("2026-12-04 10:15:02 INFO acquired connection 7 from the pool"), "nothing");
  EXPECT_EQ(meant("2026-12-04 10:15:02 INFO blocked the clock"), "nothing");
  EXPECT_EQ(meant("2026-12-04 10:15:02 INFO the lock service is healthy"), "nothing");
  EXPECT_EQ(meant("10:15:02 INFO user bob account unlocked by admin"), "nothing");
  EXPECT_EQ(meant(""), "nothing");
}

}  // namespace
}  // namespace lockstep
