// One lock on Redis that renews its lease and stops in time, and ten that differ from it by a slip
// that people make. Whoever judges locks has to find each slip, and to leave the first one alone.
#include <lockstep/plugin.hpp>
#include <lockstep/redis.hpp>

namespace slips {

using namespace lockstep;

enum class Slip : std::uint8_t {
  none,
  never_renews,           // the task that should renew ends at once
  renews_by_key,          // whoever's key it is by now
  deaf_to_loss,           // a renewal that found the lock lost is only logged
  counts_from_the_reply,  // the lease began at the server before the reply came
  whole_seconds,          // EX instead of PX: a lease of 1.9 s lasts 1 s
  looks_then_takes,       // GET and SET, where SET NX would do
  looks_then_deletes,     // GET and DEL, where a script would do
  any_key_is_mine,        // after a timeout it looks whether the key is there
  remembers_by_name,      // a release that failed leaves the hold in a table
  tokens_start_anew       // the counter of the tokens has an expiry of its own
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

struct Kept {
  std::string lock;
  std::string owner;
  std::uint64_t token = 0;
  SteadyTime until{};
  bool over = false;
};

/// Every third of the lease, until the hold is over.
Task<void> renew(Env& env, std::shared_ptr<redis::Client> redis, std::shared_ptr<Kept> kept,
                 Settings settings, Slip slip) {
  const Duration lease = settings.duration("lease");
  while (!kept->over && slip != Slip::never_renews) {
    co_await env.sleep_for(lease / 3);
    if (kept->over) co_return;
    const SteadyTime sent = env.steady_now();
    const bool any = slip == Slip::renews_by_key;
    redis::Words keys = redis::words(redis::lock_key(kept->lock));
    redis::Words values = redis::words(kept->owner, redis::lease_ms(lease));
    std::string script(any ? extend_any : extend_own);
    const auto reply = co_await redis->eval(std::move(script), std::move(keys), std::move(values));
    const bool deaf = slip == Slip::deaf_to_loss;
    if (kept->over || (!reply && !deaf)) continue;
    if (!deaf && (!reply->is(1) || env.steady_now() >= kept->until)) {
      kept->over = true;
      env.note(BeliefLost{kept->lock, kept->owner});
      co_return;
    }
    kept->until = sent + redis::validity(settings);
    env.note(BeliefExtended{kept->lock, kept->owner, Deadline(kept->until)});
  }
}

template <Slip slip>
class SlippingLock final : public redis::PollingLock {
 public:
  SlippingLock(Env& env, const LockOptions& options)
      : PollingLock(env, options),
        renewals_(std::make_shared<redis::Client>(env, redis::endpoint_of(options),
                                                  redis::client_options(options.settings))) {}

  Task<Result<void>> release(Lease lease) override {
    const auto kept = kept_;
    if (kept) kept->over = true;
    Result<void> released;
    if (slip == Slip::looks_then_deletes) {
      released = co_await look_and_delete(std::move(lease));
    } else {
      released = co_await PollingLock::release(std::move(lease));
    }
    if (released || slip != Slip::remembers_by_name) kept_ = nullptr;
    co_return released;
  }

  bool still_held(const Lease&) const override {
    if (slip == Slip::never_renews) return true;  // it relies on the renewals
    return kept_ && !kept_->over && env_.steady_now() < kept_->until;
  }

 protected:
  Task<Result<Lease>> attempt(std::string name, std::string owner) override {
    if (slip == Slip::remembers_by_name && kept_ && kept_->lock == name) {
      kept_->over = false;
      kept_->until = env_.steady_now() + redis::validity(settings_);
      co_return believe();
    }
    SteadyTime since = env_.steady_now();
    const auto token = co_await take_it(name, owner);
    if (!token) co_return fail(token.error());
    if (slip == Slip::counts_from_the_reply) since = env_.steady_now();
    kept_ = std::make_shared<Kept>();
    kept_->lock = std::move(name);
    kept_->owner = std::move(owner);
    kept_->token = *token;
    kept_->until = since + redis::validity(settings_);
    if (env_.steady_now() >= kept_->until) {
      co_return fail(ErrorCode::timeout, "over when the answer came");
    }
    env_.spawn(renew(env_, renewals_, kept_, settings_, slip));
    co_return believe();
  }

 private:
  Lease believe() const {
    Lease lease;
    lease.lock = kept_->lock;
    lease.owner = kept_->owner;
    lease.token = kept_->token;
    if (slip != Slip::never_renews) lease.until = kept_->until;
    return lease;
  }

  /// The token.
  Task<Result<std::uint64_t>> take_it(std::string name, std::string owner) {
    const std::string key = redis::lock_key(name);
    if (slip == Slip::looks_then_takes) {
      const auto there = co_await call(redis::words("GET", key));
      if (!there) co_return fail(there.error());
      if (!there->is_nil()) co_return fail(ErrorCode::held);
      const auto set =
          co_await call(redis::words("SET", key, owner, "PX", redis::lease_ms(lease_)));
      if (!set) co_return fail(set.error());
      const auto counted = co_await call(redis::words("INCR", redis::fence_key(name)));
      if (!counted) co_return fail(counted.error());
      co_return static_cast<std::uint64_t>(counted->number);
    }
    Duration lasts = lease_;
    if (slip == Slip::whole_seconds) lasts = std::max<Duration>(lease_ / 1s * Duration(1s), 1s);
    const std::int64_t expiry = slip == Slip::tokens_start_anew ? redis::lease_ms(lease_) : 0;
    redis::Words keys = redis::words(key, redis::fence_key(name));
    redis::Words values = redis::words(owner, redis::lease_ms(lasts), expiry);
    const auto reply = co_await eval(std::string(take), std::move(keys), std::move(values));
    if (!reply && slip == Slip::any_key_is_mine) {
      const auto there = co_await call(redis::words("GET", key));
      if (there && !there->is_nil()) co_return std::uint64_t{0};
    }
    if (!reply) co_return fail(reply.error());
    if (reply->is(0)) co_return fail(ErrorCode::held);
    co_return static_cast<std::uint64_t>(reply->number);
  }

  Task<Result<void>> look_and_delete(Lease lease) {
    const std::string key = redis::lock_key(lease.lock);
    const auto there = co_await call(redis::words("GET", key));
    if (!there) co_return fail(there.error());
    if (there->text != lease.owner) co_return fail(ErrorCode::lost);
    const auto deleted = co_await call(redis::words("DEL", key));
    if (!deleted) co_return fail(deleted.error());
    co_return Result<void>();
  }

  std::shared_ptr<redis::Client> renewals_;
  std::shared_ptr<Kept> kept_;
};

template <Slip slip>
Backend entry(std::string_view name, std::string_view summary) {
  Backend lock = redis::entry({name, summary, "this test"});
  lock.claims.guarded_store = false;
  lock.claims.ordered_token = slip != Slip::any_key_is_mine;
  lock.connect = redis::make_lock<SlippingLock<slip>>;
  return lock;
}

}  // namespace slips

LOCKSTEP_PLUGIN(plugin) {
  using enum slips::Slip;
  using slips::entry;
  plugin.locks = {
      entry<none>("no-slip", "SET PX with a token, renewed, with a deadline"),
      entry<never_renews>("never-renews", "no-slip, and nothing renews it"),
      entry<renews_by_key>("renews-by-key", "no-slip, whoever's the key is"),
      entry<deaf_to_loss>("deaf-to-loss", "no-slip, and a failed renewal is only logged"),
      entry<counts_from_the_reply>("counts-from-the-reply", "no-slip, with a later deadline"),
      entry<whole_seconds>("whole-seconds", "no-slip with EX"),
      entry<looks_then_takes>("looks-then-takes", "no-slip with GET and SET"),
      entry<looks_then_deletes>("looks-then-deletes", "no-slip with GET and DEL"),
      entry<any_key_is_mine>("any-key-is-mine", "no-slip that trusts a key after a timeout"),
      entry<remembers_by_name>("remembers-by-name", "no-slip with a table of its holds"),
      entry<tokens_start_anew>("tokens-start-anew", "no-slip whose counter expires")};
}
