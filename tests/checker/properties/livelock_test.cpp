// Tests no-livelock with clients that acquire one lock, fail to get the other, and release again.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/checker/play.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {
namespace {

using tests::is_witnessed;
using tests::Play;

class Locks : public Play {
 public:
  Locks() { needed = 2; }
  void holds(std::int64_t process, std::string name, std::int64_t from, std::int64_t to) {
    lock = std::move(name);
    believe(process, from, to, lock + "-of-" + std::to_string(process));
  }
  /// Two clients each acquire and release a different lock, `times` times.
  void collide(int times) {
    for (int i = 0; i < times; ++i, now += 100) {
      holds(0, "lock-1", now, now + 10);
      holds(1, "lock-2", now + 1, now + 11);
    }
  }
  std::int64_t now = 100;
};

TEST(Livelock, IsReportedIfLocksAreRepeatedlyAcquiredAndReleased) {
  Locks play;
  play.collide(30);
  const Verdict verdict = play.judge("no-livelock");
  EXPECT_TRUE(is_witnessed(play.record, verdict));
  EXPECT_FALSE(verdict.claimed);
  expect_golden("checker/livelock_1", verdict.explanation);
}

TEST(Livelock, IsNotReportedIfAClientSometimesHoldsAllLocks) {
  Locks play;
  play.collide(15);
  play.holds(0, "lock-1", play.now, play.now + 50);
  play.holds(0, "lock-2", play.now + 10, play.now + 50);
  play.now += 100;
  play.collide(15);
  EXPECT_EQ(play.judge("no-livelock").status, Status::holds);
}

TEST(Livelock, IsNotReportedWhileADeadClientHoldsALock) {
  Locks play;
  play.holds(2, "lock-1", 50, -1);
  for (int i = 0; i < 50; ++i) play.holds(0, "lock-2", 100 + i * 100, 110 + i * 100);
  EXPECT_EQ(play.judge("no-livelock").status, Status::holds);
}

}  // namespace
}  // namespace lockstep
