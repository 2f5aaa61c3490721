// my-lock: etcd's standard lock. Each client queues a key that is attached to its session's lease.
//
// Guarantees mutual exclusion and increasing fencing tokens. The token is the key's create
// revision.
#include <lockstep/etcd.hpp>
#include <lockstep/plugin.hpp>

namespace my_lock {

using namespace lockstep;

// BUG: The client ignores Session.Done, so it keeps working if its lease expires during a pause.
// Set follows_done to make it stop by its own clock.
// A pause just before a write also needs fencing tokens: test with --resource fence-all.
constexpr etcd::MutexRules rules{.follows_done = false};

class MyLock final : public etcd::Mutex {
 public:
  MyLock(Env& env, LockOptions options) : etcd::Mutex(env, std::move(options), rules) {}

  // etcd::Mutex retries a failed attempt immediately. To change that, override acquire() and call
  // this function.
  Task<Result<Lease>> acquire(std::string name, Duration patience) override {
    auto lease = co_await etcd::Mutex::acquire(std::move(name), patience);
    co_return lease;
  }
};

std::unique_ptr<Lock> connect(Env& client, LockOptions options) {
  return std::make_unique<MyLock>(client, std::move(options));
}

Backend entry() {
  Backend lock = etcd::entry({"my-lock", "a queue of leased keys in etcd", "this project"});
  lock.connect = connect;
  return lock;
}

}  // namespace my_lock

LOCKSTEP_PLUGIN(plugin) {
  plugin.locks.push_back(my_lock::entry());
}
