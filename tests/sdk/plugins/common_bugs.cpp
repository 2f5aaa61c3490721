// A correct Redis lock that renews its lease and stops in time, and ten variants that each have one
// common bug.
#include <lockstep/plugin.hpp>
#include <lockstep/redis.hpp>

namespace common_bugs {

using namespace lockstep;

enum class Bug : std::uint8_t {
  none,
  never_renews,           // the renewal task ends at once
  renews_by_key,          // renews without checking the owner
  ignores_loss,           // only logs a renewal that finds the lock lost
  counts_from_the_reply,  // the server starts the lease before it replies
  whole_seconds,          // EX instead of PX: a lease of 1.9 s lasts 1 s
  looks_then_takes,       // GET and SET, where SET NX would do
  looks_then_deletes,     // GET and DEL, where a script would do
  any_key_is_mine,        // after a timeout, only checks that the key exists
  remembers_by_name,      // a failed release leaves the hold in a local table
  tokens_restart          // the token counter expires
};

constexpr std::string_view take = R"(
if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
local token = redis.call('INCR', KEYS[2])
if ARGV[3] ~= '0' then redis.call('PEXPIRE', KEYS[2], ARGV[3]) end
return token)";
constexpr std::string_view extend_own = R"(
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2]))";
constexpr std::string_view extend_any = "return redis.call('PEXPIRE', KEYS[1], ARGV[2])";

struct HoldState {
  std::string lock;
  std::string owner;
  std::uint64_t token = 0;
  SteadyTime until{};
  bool over = false;
};

/// Renews after each third of the lease, until the hold ends.
Task<void> renew(Env& env, std::shared_ptr<redis::Client> redis, std::shared_ptr<HoldState> hold,
                 Settings settings, Bug bug) {
  const Duration lease = settings.duration("lease");
  while (!hold->over && bug != Bug::never_renews) {
    co_await env.sleep_for(lease / 3);
    if (hold->over) co_return;
    const SteadyTime sent = env.steady_now();
    const bool any = bug == Bug::renews_by_key;
    redis::Words keys = redis::words(redis::lock_key(hold->lock));
    redis::Words values = redis::words(hold->owner, redis::lease_ms(lease));
    std::string script(any ? extend_any : extend_own);
    const auto reply = co_await redis->eval(std::move(script), std::move(keys), std::move(values));
    const bool ignores = bug == Bug::ignores_loss;
    if (hold->over || (!reply && !ignores)) continue;
    if (!ignores && (!reply->is(1) || env.steady_now() >= hold->until)) {
      hold->over = true;
      env.note(BeliefLost{hold->lock, hold->owner});
      co_return;
    }
    hold->until = sent + redis::validity(settings);
    env.note(BeliefExtended{hold->lock, hold->owner, Deadline(hold->until)});
  }
}

template <Bug bug>
class BuggyLock final : public redis::PollingLock {
 public:
  BuggyLock(Env& env, const LockOptions& options)
      : PollingLock(env, options),
        renewals_(std::make_shared<redis::Client>(env, redis::endpoint_of(options),
                                                  redis::client_options(options.settings))) {}

  Task<Result<void>> release(Lease lease) override {
    const auto hold = hold_;
    if (hold) hold->over = true;
    Result<void> released;
    if (bug == Bug::looks_then_deletes) {
      released = co_await look_and_delete(std::move(lease));
    } else {
      released = co_await PollingLock::release(std::move(lease));
    }
    if (released || bug != Bug::remembers_by_name) hold_ = nullptr;
    co_return released;
  }

  bool still_held(const Lease&) const override {
    if (bug == Bug::never_renews) return true;  // it relies on the renewals
    return hold_ && !hold_->over && env_.steady_now() < hold_->until;
  }

 protected:
  Task<Result<Lease>> attempt(std::string name, std::string owner) override {
    if (bug == Bug::remembers_by_name && hold_ && hold_->lock == name) {
      hold_->over = false;
      hold_->until = env_.steady_now() + redis::validity(settings_);
      co_return current_lease();
    }
    SteadyTime since = env_.steady_now();
    const auto token = co_await acquire_token(name, owner);
    if (!token) co_return fail(token.error());
    if (bug == Bug::counts_from_the_reply) since = env_.steady_now();
    hold_ = std::make_shared<HoldState>();
    hold_->lock = std::move(name);
    hold_->owner = std::move(owner);
    hold_->token = *token;
    hold_->until = since + redis::validity(settings_);
    if (env_.steady_now() >= hold_->until) {
      co_return fail(ErrorCode::timeout, "over when the answer came");
    }
    env_.spawn(renew(env_, renewals_, hold_, settings_, bug));
    co_return current_lease();
  }

 private:
  Lease current_lease() const {
    Lease lease;
    lease.lock = hold_->lock;
    lease.owner = hold_->owner;
    lease.token = hold_->token;
    if (bug != Bug::never_renews) lease.until = hold_->until;
    return lease;
  }

  /// Acquires the lock and returns its fencing token.
  Task<Result<std::uint64_t>> acquire_token(std::string name, std::string owner) {
    const std::string key = redis::lock_key(name);
    if (bug == Bug::looks_then_takes) {
      const auto existing = co_await call(redis::words("GET", key));
      if (!existing) co_return fail(existing.error());
      if (!existing->is_nil()) co_return fail(ErrorCode::held);
      const auto set =
          co_await call(redis::words("SET", key, owner, "PX", redis::lease_ms(lease_)));
      if (!set) co_return fail(set.error());
      const auto counted = co_await call(redis::words("INCR", redis::fence_key(name)));
      if (!counted) co_return fail(counted.error());
      co_return static_cast<std::uint64_t>(counted->number);
    }
    Duration lasts = lease_;
    if (bug == Bug::whole_seconds) lasts = std::max<Duration>(lease_ / 1s * Duration(1s), 1s);
    const std::int64_t expiry = bug == Bug::tokens_restart ? redis::lease_ms(lease_) : 0;
    redis::Words keys = redis::words(key, redis::fence_key(name));
    redis::Words values = redis::words(owner, redis::lease_ms(lasts), expiry);
    const auto reply = co_await eval(std::string(take), std::move(keys), std::move(values));
    if (!reply && bug == Bug::any_key_is_mine) {
      const auto existing = co_await call(redis::words("GET", key));
      if (existing && !existing->is_nil()) co_return std::uint64_t{0};
    }
    if (!reply) co_return fail(reply.error());
    if (reply->is(0)) co_return fail(ErrorCode::held);
    co_return static_cast<std::uint64_t>(reply->number);
  }

  Task<Result<void>> look_and_delete(Lease lease) {
    const std::string key = redis::lock_key(lease.lock);
    const auto existing = co_await call(redis::words("GET", key));
    if (!existing) co_return fail(existing.error());
    if (existing->text != lease.owner) co_return fail(ErrorCode::lost);
    const auto deleted = co_await call(redis::words("DEL", key));
    if (!deleted) co_return fail(deleted.error());
    co_return Result<void>();
  }

  std::shared_ptr<redis::Client> renewals_;
  std::shared_ptr<HoldState> hold_;
};

template <Bug bug>
Backend entry(std::string_view name, std::string_view summary) {
  Backend lock = redis::entry({name, summary, "this test"});
  lock.claims.guarded_store = false;
  lock.claims.ordered_token = bug != Bug::any_key_is_mine;
  lock.connect = redis::make_lock<BuggyLock<bug>>;
  return lock;
}

}  // namespace common_bugs

LOCKSTEP_PLUGIN(plugin) {
  using enum common_bugs::Bug;
  using common_bugs::entry;
  plugin.locks = {
      entry<none>("no-slip", "SET PX with a token, renewed, with a deadline"),
      entry<never_renews>("never-renews", "no-slip, and nothing renews it"),
      entry<renews_by_key>("renews-by-key", "no-slip, whoever's the key is"),
      entry<ignores_loss>("deaf-to-loss", "no-slip, and a failed renewal is only logged"),
      entry<counts_from_the_reply>("counts-from-the-reply", "no-slip, with a later deadline"),
      entry<whole_seconds>("whole-seconds", "no-slip with EX"),
      entry<looks_then_takes>("looks-then-takes", "no-slip with GET and SET"),
      entry<looks_then_deletes>("looks-then-deletes", "no-slip with GET and DEL"),
      entry<any_key_is_mine>("any-key-is-mine", "no-slip that trusts a key after a timeout"),
      entry<remembers_by_name>("remembers-by-name", "no-slip with a table of its holds"),
      entry<tokens_restart>("tokens-start-anew", "no-slip whose counter expires")};
}
