// The check for a starving peer, on nodes that run no program.
#include "programs/locks/starvation_check.hpp"

#include <gtest/gtest.h>

namespace lockstep::locks {
namespace {

Task<void> stay_idle(Env& env) {
  co_await env.sleep_for(1h);
}

/// client-1 asks at the start, and client-2 then holds and releases the lock.
class StarvingPeer : public testing::Test {
 protected:
  StarvingPeer() {
    lock.on_attempt(waiter);
    world.run_until(WorldTime(1s));
    lock.on_grant(rival);
    lock.on_release(rival);
  }

  std::optional<Starvation> check() {
    return StarvationCheck(watch).check_peers(world, world.now(), 30s, [] { return true; });
  }

  sim::World world{{}};
  sim::Node& waiter = world.add("client-1", stay_idle);
  sim::Node& rival = world.add("client-2", stay_idle);
  LockWatch watch;
  WatchedLock& lock = watch.reported("job");
};

TEST_F(StarvingPeer, IsOneWhoseAttemptNeverReturns) {
  const std::optional<Starvation> starved = check();
  ASSERT_TRUE(starved);
  EXPECT_EQ(starved->client, "client-1");
  EXPECT_FALSE(starved->were_rivals_stopped);
}

TEST_F(StarvingPeer, IsNotOneThatGetsTheLockLate) {
  world.call_at(WorldTime(25s), [this] { lock.on_grant(waiter); });
  EXPECT_FALSE(check());
}

TEST_F(StarvingPeer, IsNotOneThatIsRefusedAndTriesAgain) {
  world.call_at(WorldTime(2s), [this] {
    lock.on_refusal(waiter);
    lock.on_attempt(waiter);
  });
  EXPECT_FALSE(check());
}

TEST_F(StarvingPeer, IsNotTheStandbyOfALeader) {
  lock.on_grant(rival);
  EXPECT_FALSE(check());
}

}  // namespace
}  // namespace lockstep::locks
