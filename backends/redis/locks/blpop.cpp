// redis-blpop: SET NX PX. A client that finds the lock held waits in BLPOP on a list, and each
// release pushes one element to that list.
//
// Has the same guarantees as redis-setpx. A stale wake-up costs one more SET. If a woken waiter
// dies, the others wait for one lease before they retry.
// Source: python-redis-lock, src/redis_lock/__init__.py, Lock.acquire and UNLOCK_SCRIPT.
// Fencing token: none.
//
// redis-blpop-forever has no expiry, which is the library's default, so waiters never retry on
// their own. With deletes_signal, a release deletes its element at once, as versions 3.2 and 3.3
// did. A client between its SET and its BLPOP then waits for a free lock, even without a fault.

#include <fmt/format.h>

#include <algorithm>

#include "backends/redis/locks/entry.hpp"
#include "backends/redis/locks/polling.hpp"

namespace lockstep::redis {
namespace {

constexpr std::string_view delete_and_signal = R"(
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('DEL', KEYS[1], KEYS[2])
redis.call('LPUSH', KEYS[2], 1)
return redis.call('PEXPIRE', KEYS[2], 1000))";

std::string signal_key(const std::string& name) {
  return "lock-signal:" + name;
}

template <bool expires>
class BlpopLock final : public PollingLock {
 public:
  using PollingLock::PollingLock;

  /// Returns at the first error, because the library raises an exception.
  Task<Result<Lease>> acquire(std::string name, Duration patience) override {
    const SteadyTime give_up = env_.steady_now() + patience;
    const std::string owner = new_owner();
    for (;;) {
      auto lease = co_await attempt(name, owner);
      if (lease || lease.error().code != ErrorCode::held) co_return lease;
      const Duration left = give_up - env_.steady_now();
      if (left <= Duration::zero()) co_return lease;
      co_await env_.step("found-held");
      const auto woken = co_await sleep_on_signal(name, left);
      if (!woken) co_return fail(ErrorCode::refused, woken.error().text);
      co_await env_.step("woken");
    }
  }

  Task<Result<void>> release(Lease lease) override {
    Words keys = words(lock_key(lease.lock), signal_key(lease.lock));
    auto reply = co_await eval(std::string(delete_and_signal), std::move(keys), words(lease.owner));
    if (!reply) co_return fail(reply.error());
    if (!reply->is(1))
      co_return fail(ErrorCode::lost, "the key was missing or belonged to another client");
    if (settings_.flag("deletes_signal")) {
      reply = co_await call(words("DEL", signal_key(lease.lock)));
    }
    co_return Result<void>();
  }

 protected:
  Task<Result<Lease>> attempt(std::string name, std::string owner) override {
    Words set = expires ? words("SET", lock_key(name), owner, "NX", "PX", lease_ms(lease_))
                        : words("SET", lock_key(name), owner, "NX");
    const auto reply = co_await call(std::move(set));
    if (!reply) co_return fail(reply.error());
    if (!reply->is_ok()) co_return fail(ErrorCode::held);
    co_return lease_of(std::move(name), std::move(owner));
  }

 private:
  Task<Result<Reply>> sleep_on_signal(std::string name, Duration left) {
    const Duration length = expires ? std::min(lease_, left) : left;
    const std::int64_t ms = lease_ms(length);
    Words pop = words("BLPOP", signal_key(name), fmt::format("{}.{:03}", ms / 1000, ms % 1000));
    auto reply = co_await client_.call_blocking(std::move(pop), length);
    co_return refusal_as_error(std::move(reply));
  }
};

template <bool expires>
Backend blpop_entry(std::string_view name, std::string_view summary, std::string_view place) {
  Backend lock = entry({name, summary, "python-redis-lock, src/redis_lock/__init__.py"},
                       {{"deletes_signal", false,
                         "a release deletes its wake-up signal immediately after sending it"}});
  lock.retells = {{"python-redis-lock", "3.4 or later", place}};
  lock.claims.expires = expires;
  lock.steps = {"found-held", "woken"};
  lock.connect = make_lock<BlpopLock<expires>>;
  return lock;
}

}  // namespace
}  // namespace lockstep::redis

namespace lockstep {

Backend backends::redis_blpop() {
  return redis::blpop_entry<true>("redis-blpop",
                                  "redis-setpx, but waiters block in BLPOP instead of polling",
                                  "Lock with expire");
}

Backend backends::redis_blpop_forever() {
  return redis::blpop_entry<false>(
      "redis-blpop-forever", "redis-blpop without a lease",
      "Lock without expire, the default; 3.2 and 3.3: --set deletes_signal=true");
}

}  // namespace lockstep
