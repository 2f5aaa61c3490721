// A lock whose item Lockstep does not understand, on events that are written by hand.
#include "checker/usage/refused_releases.hpp"

#include <gmock/gmock.h>

namespace lockstep {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

/// app-1 holds "job" from 1 s to 5 s, and renews it at 4 s.
class OpaqueItem : public testing::Test {
 protected:
  OpaqueItem() {
    record.processes = {"app-1", "app-2"};
    record.events = log;
    record.ended_at = WorldTime(30s);
    log->connections.emplace_back();
    holds(0, 1s, 5s);
    writes("app-1", 4s);
  }

  void writes(const std::string& client, Duration at, bool has_effect = true) {
    Event& event = log->events.emplace_back();
    event.protocol = Protocol::s3;
    event.accesses = {{DataAccess::Kind::overwrite, "locks/job", has_effect, true}};
    event.result.status = EventResult::Status::ok;
    event.client = client;
    event.connection = 0;
    event.sent = WorldTime(at);
    event.replied = event.answered = WorldTime(at + 1ms);
  }

  void holds(std::size_t process, Duration from, Duration to) {
    writes(record.processes[process], from - 2ms);
    Belief& hold = record.beliefs.emplace_back();
    hold.process = static_cast<std::int64_t>(process);
    hold.lock = "job";
    hold.from = WorldTime(from);
    hold.to = WorldTime(to);
    hold.end = BeliefEnd::released;
  }

  bool is_left_after(const std::string& fault) {
    record.faults = {{0, fault, {"app-1"}, "", WorldTime(4s), WorldTime(5010ms)}};
    return find_refused_release(record, {"job"}, 1s).has_value();
  }

  std::shared_ptr<EventLog> log = std::make_shared<EventLog>();
  Record record;
};

TEST_F(OpaqueItem, IsCheckedOnlyIfEachHoldEndsWithAWrite) {
  writes("app-1", 5s);
  EXPECT_THAT(locks_released_by_writes(record), ElementsAre("job"));
  holds(1, 6s, 7s);
  EXPECT_THAT(locks_released_by_writes(record), IsEmpty());
}

TEST_F(OpaqueItem, IsLeftBehindIfARaceMakesItsReleaseFail) {
  writes("app-1", 5s, false);
  holds(1, 14s, 18s);
  EXPECT_TRUE(is_left_after("timer-race"));
  EXPECT_FALSE(is_left_after("connection-reset"));
}

TEST_F(OpaqueItem, IsNotLeftBehindIfTheReleaseIsRepeated) {
  writes("app-1", 5s, false);
  writes("app-1", 7s);
  holds(1, 14s, 18s);
  EXPECT_FALSE(is_left_after("timer-race"));
}

TEST_F(OpaqueItem, IsNotLeftBehindIfAnotherClientHadTakenItOver) {
  holds(1, 4500ms, 8s);
  writes("app-1", 5s, false);
  EXPECT_FALSE(is_left_after("timer-race"));
}

}  // namespace
}  // namespace lockstep
