// redis-local-first: redis-setpx behind a lock of the process itself, which its threads take first
// so that only one of them asks the server.
//
// Claims what redis-setpx claims. Its release frees the local lock whatever the server says, and
// raises an error when the lease was over. Source: spring-integration, RedisLockRegistry.unlock.
// Fencing token: none.
//
// Without unlocks_in_finally the local lock outlives a remote one whose lease was over, and the
// process never gets past it again: what users of spring-integration met before 4.3.2 when they
// obtained a lock anew (spring-integration#1888, #1890).

#include "backends/redis/locks/entry.hpp"
#include "backends/redis/locks/set_px.hpp"

namespace lockstep::redis {
namespace {

class LocalFirstLock final : public SetPxLock {
 public:
  LocalFirstLock(Env& env, LockOptions options) : SetPxLock(env, std::move(options)) {}

  Task<Result<Lease>> acquire(std::string name, Duration patience) override {
    const SteadyTime give_up = env_.steady_now() + patience;
    const Duration pause = settings_.duration("retry_max");
    while (locked_here_) {
      if (env_.steady_now() + pause >= give_up)
        co_return fail(ErrorCode::held, "the in-process lock is held");
      co_await env_.sleep_for(pause);
    }
    locked_here_ = true;
    const Duration left = give_up - env_.steady_now();
    auto lease = co_await SetPxLock::acquire(std::move(name), left);
    if (!lease) locked_here_ = false;
    co_return lease;
  }

  Task<Result<void>> release(Lease lease) override {
    auto released = co_await SetPxLock::release(std::move(lease));
    if (released || settings_.flag("unlocks_in_finally")) locked_here_ = false;
    co_return released;
  }

 private:
  bool locked_here_ = false;
};

}  // namespace
}  // namespace lockstep::redis

namespace lockstep {

Backend backends::redis_local_first() {
  Backend lock = redis::entry({"redis-local-first", "redis-setpx behind an in-process lock",
                               "spring-integration, RedisLockRegistry; spring-integration#1888"},
                              {{"unlocks_in_finally", true,
                                "release the in-process lock even if the release in Redis fails"}});
  lock.retells = {{"Spring Integration", "4.3.2 or later",
                   "RedisLockRegistry; older: --set unlocks_in_finally=false"}};
  lock.connect = redis::make_lock<redis::LocalFirstLock>;
  return lock;
}

}  // namespace lockstep
