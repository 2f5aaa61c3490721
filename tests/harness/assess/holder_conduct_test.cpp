// Which overlaps a holder could have avoided, on records that are written by hand.
#include "harness/assess/status/holder_conduct.hpp"

#include <gmock/gmock.h>

namespace lockstep::assess {
namespace {

/// app-1 gets a 6 s lease at 1 s, and app-2 holds the same lock from 10 s.
class OverlappedHolder : public testing::Test {
 protected:
  OverlappedHolder() {
    record.processes = {"app-1", "app-2"};
    record.healed_at = record.ended_at = WorldTime(60s);
    record.events = log;
    record.beliefs = {{.process = 0, .lock = "job", .owner = "a", .from = WorldTime(1s)},
                      {.process = 1, .lock = "job", .owner = "b", .from = WorldTime(10s)}};
    log->grants = {{.lock = "job",
                    .hold = {.acquire = request_at(1s), .lease = lease},
                    .from = WorldTime(1s),
                    .expires = WorldTime(1s + lease)}};
  }

  std::size_t request_at(Duration sent, EventResult::Status status = EventResult::Status::ok) {
    log->events.push_back({.result = {.status = status},
                           .index = log->events.size(),
                           .client = "app-1",
                           .server = "cache-1",
                           .sent = WorldTime(sent),
                           .answered = WorldTime(sent + 1ms)});
    return log->events.back().index;
  }

  void renews_at(Duration sent) {
    log->grants[0].renewals.push_back(request_at(sent));
    log->grants[0].expires = WorldTime(sent + lease);
  }

  void fails_to_renew_at(Duration sent) {
    log->grants[0].renewals.push_back(request_at(sent, EventResult::Status::error));
  }

  void suffers(const std::string& kind, Duration from, Duration to) {
    record.faults.push_back(
        {record.faults.size(), kind, {"app-1"}, "", WorldTime(from), WorldTime(to)});
  }

  bool is_at_fault_if_it_works_until(Duration end) {
    record.beliefs[0].to = WorldTime(end);
    return has_avoidable_overlap(record, {.lease = lease, .lease_is_known = true});
  }

  static constexpr Duration lease = 6s;
  std::shared_ptr<EventLog> log = std::make_shared<EventLog>();
  Record record;
};

TEST_F(OverlappedHolder, IsAtFaultIfItStopsRenewingAfterAnError) {
  renews_at(3s);
  suffers("connection-reset", 5s, 5s);
  fails_to_renew_at(5s);
  EXPECT_TRUE(is_at_fault_if_it_works_until(12s));
}

TEST_F(OverlappedHolder, IsNotAtFaultIfItKeepsTrying) {
  renews_at(3s);
  for (const Duration sent : {5s, 7s, 9s, 11s}) fails_to_renew_at(sent);
  EXPECT_FALSE(is_at_fault_if_it_works_until(12s));
}

TEST_F(OverlappedHolder, IsNotAtFaultIfItCouldNotTryAgainBeforeTheLeaseEnded) {
  renews_at(3s);
  suffers("partition", 4s, 11s);
  fails_to_renew_at(5s);
  EXPECT_FALSE(is_at_fault_if_it_works_until(15s));
}

TEST_F(OverlappedHolder, HasOneLeaseAfterAPauseToNoticeItsLoss) {
  renews_at(3s);
  suffers("pause", 4s, 12s);
  EXPECT_FALSE(is_at_fault_if_it_works_until(18s));
  EXPECT_TRUE(is_at_fault_if_it_works_until(19s));
}

TEST_F(OverlappedHolder, NeedNotNoticeItsLossIfItNeverRenews) {
  suffers("pause", 4s, 12s);
  EXPECT_FALSE(is_at_fault_if_it_works_until(50s));
}

TEST_F(OverlappedHolder, IsAtFaultIfRenewalsCoverSlowWorkOnlyInAnotherHold) {
  renews_at(3s);
  record.faults = {{0, "message-delay", {"api", "app-1"}, "", WorldTime(4s), WorldTime(4010ms)},
                   {1, "message-delay", {"api", "app-1"}, "", WorldTime(31s), WorldTime(31010ms)}};
  Event& slow_call = log->events[request_at(31s)];
  slow_call.server = "api";
  slow_call.answered = WorldTime(45s);
  log->grants.push_back({.lock = "job", .from = WorldTime(30s), .renewals = {request_at(32s)}});
  EXPECT_FALSE(is_at_fault_if_it_works_until(12s));  // Both stop at the same limit.
  log->grants[1].renewals.insert(log->grants[1].renewals.end(), {request_at(34s), request_at(36s)});
  EXPECT_TRUE(is_at_fault_if_it_works_until(12s));
}

TEST_F(OverlappedHolder, IsAtFaultIfItWorksAfterItsOwnRelease) {
  renews_at(3s);
  renews_at(5s);
  log->grants[0].hold.release = request_at(6s);
  log->grants[0].to = WorldTime(6s);
  log->grants[0].end = BeliefEnd::released;
  EXPECT_TRUE(is_at_fault_if_it_works_until(12s));
  EXPECT_FALSE(is_at_fault_if_it_works_until(10050ms));  // It may only have reported late.
}

}  // namespace
}  // namespace lockstep::assess
