#pragma once
// Locks for plugin tests: redis-setpx with a hook that runs before each release.

#include <lockstep/redis.hpp>

#include <memory>
#include <string_view>
#include <utility>

#include "backends/redis/locks/set_px.hpp"

namespace lockstep {

using ReleaseHook = void (*)(Env& env);

class HookedLock : public redis::SetPxLock {
 public:
  HookedLock(Env& env, LockOptions options, ReleaseHook hook)
      : redis::SetPxLock(env, std::move(options)), hook_(hook) {}

  Task<Result<void>> release(Lease lease) override {
    hook_(env_);
    auto released = co_await redis::SetPxLock::release(std::move(lease));
    co_return released;
  }

 private:
  ReleaseHook hook_;
};

template <ReleaseHook hook>
Backend lock_named(std::string_view name) {
  Backend lock = redis::entry({name, "a lock for the tests of plug-ins", "tests/plugins"});
  lock.connect = [](Env& client, LockOptions options) -> std::unique_ptr<Lock> {
    return std::make_unique<HookedLock>(client, std::move(options), hook);
  };
  return lock;
}

}  // namespace lockstep
