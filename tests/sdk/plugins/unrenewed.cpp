// A lock whose watchdog never restarts after a failed release, so that one fault causes lasting
// damage. Based on github.com/redisson/redisson/issues/3712.
#include <lockstep/plugin.hpp>
#include <lockstep/redis.hpp>

namespace unrenewed {

using namespace lockstep;

constexpr std::string_view delete_own = R"(
if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end
return 0)";
constexpr std::string_view extend_own = R"(
if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
return 0)";

Task<void> watch(Env& env, redis::Client& redis, Duration lease, std::weak_ptr<Lease> watched) {
  for (;;) {
    co_await env.sleep_for(lease / 3);
    const std::shared_ptr<Lease> hold = watched.lock();
    if (!hold) co_return;
    redis::Words keys = redis::words(redis::lock_key(hold->lock));
    redis::Words values = redis::words(hold->owner, redis::lease_ms(lease));
    std::string script(extend_own);
    const auto reply = co_await redis.eval(std::move(script), std::move(keys), std::move(values));
    if (reply && reply->is(0)) co_return;
  }
}

class UnrenewedLock final : public Lock {
 public:
  UnrenewedLock(Env& env, const LockOptions& options)
      : env_(env),
        lease_(options.settings.duration("lease")),
        redis_(env, redis::endpoint_of(options), redis::client_options(options.settings)) {}

  Task<Result<Lease>> acquire(std::string name, Duration patience) override {
    const SteadyTime give_up = env_.steady_now() + patience;
    Lease hold;
    hold.lock = name;
    hold.owner = env_.random().token();
    while (env_.steady_now() < give_up) {
      redis::Words set = redis::words("SET", redis::lock_key(name), hold.owner, "NX", "PX",
                                      redis::lease_ms(lease_));
      const auto reply = co_await redis_.call(std::move(set));
      if (!reply) co_return fail(reply.error());
      if (!reply->is_nil()) {
        watch_unless_watching(hold);
        co_return hold;
      }
      co_await env_.sleep_for(100ms);
    }
    co_return fail(ErrorCode::held);
  }

  Task<Result<void>> release(Lease hold) override {
    redis::Words keys = redis::words(redis::lock_key(hold.lock));
    redis::Words values = redis::words(hold.owner);
    std::string script(delete_own);
    const auto reply = co_await redis_.eval(std::move(script), std::move(keys), std::move(values));
    if (!reply) co_return fail(reply.error());
    if (!reply->is(1)) co_return fail(ErrorCode::lost);  // the bug: watched_ stays set
    watched_ = nullptr;
    co_return Result<void>();
  }

 private:
  void watch_unless_watching(const Lease& hold) {
    if (watched_) return;
    watched_ = std::make_shared<Lease>(hold);
    env_.spawn(watch(env_, redis_, lease_, watched_));
  }

  Env& env_;
  Duration lease_;
  redis::Client redis_;
  std::shared_ptr<Lease> watched_;
};

}  // namespace unrenewed

LOCKSTEP_PLUGIN(plugin) {
  lockstep::Backend lock =
      lockstep::redis::entry({"unrenewed", "a failed release ends all renewals", "redisson#3712"});
  lock.claims.guarded_store = false;
  lock.connect = lockstep::redis::make_lock<unrenewed::UnrenewedLock>;
  plugin.locks.push_back(lock);
}
