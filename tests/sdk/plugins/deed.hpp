#pragma once
// Locks for the tests of plug-ins: redis-setpx, each with something of its own before each release.

#include <lockstep/redis.hpp>

#include <memory>
#include <string_view>
#include <utility>

#include "backends/redis/locks/set_px.hpp"

namespace lockstep {

using Deed = void (*)(Env& env);

class DoingLock : public redis::SetPxLock {
 public:
  DoingLock(Env& env, LockOptions options, Deed deed)
      : redis::SetPxLock(env, std::move(options)), deed_(deed) {}

  Task<Result<void>> release(Lease lease) override {
    deed_(env_);
    auto released = co_await redis::SetPxLock::release(std::move(lease));
    co_return released;
  }

 private:
  Deed deed_;
};

template <Deed deed>
Backend lock_named(std::string_view name) {
  Backend lock = redis::entry({name, "a lock for the tests of plug-ins", "tests/plugins"});
  lock.connect = [](Env& client, LockOptions options) -> std::unique_ptr<Lock> {
    return std::make_unique<DoingLock>(client, std::move(options), deed);
  };
  return lock;
}

}  // namespace lockstep
