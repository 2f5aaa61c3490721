#include "backends/records/locks/renewed_record.hpp"

#include <utility>

#include "backends/records/locks/entry.hpp"

namespace lockstep::records {
namespace {

constexpr std::string_view record_owner_field = "owner";

Task<void> keep_renewed(Env& env, std::shared_ptr<RenewedRecord> record) {
  for (;;) {
    co_await env.sleep_for(record->renewal_pause());
    if (record->has_ended()) co_return;
    co_await env.step("renewing");
    if (record->has_ended()) co_return;
    const bool still_valid = co_await record->renew();
    if (record->has_ended()) co_return;
    if (!still_valid) break;
    co_await env.step("renewed");
  }
  record->end();
  env.note(BeliefLost{record->hold().lock, record->hold().owner});
}

class RenewingLock final : public Lock {
 public:
  RenewingLock(Env& env, LockOptions options, MakeRenewedRecord make)
      : env_(env), options_(std::move(options)), make_(make) {}

  Task<Result<Lease>> acquire(std::string name, Duration patience) override {
    const SteadyTime give_up = env_.steady_now() + patience;
    const Duration lease = options_.settings.duration("lease");
    const std::shared_ptr<RenewedRecord> record = make_(env_, options_, std::move(name));
    for (;;) {
      const auto taken = co_await record->try_acquire();
      if (taken) break;
      const Duration pause = env_.random().between(lease / 120, lease / 30);
      const bool again = taken.error().definite() && env_.steady_now() + pause < give_up;
      if (!again) co_return fail(taken.error());
      co_await env_.sleep_for(pause);
    }
    record_ = record;
    env_.spawn(keep_renewed(env_, record));
    co_return record->hold();
  }

  Task<Result<void>> release(Lease lease) override {
    if (!still_held(lease)) co_return fail(ErrorCode::lost, "the lock was already lost");
    const std::shared_ptr<RenewedRecord> record = std::move(record_);
    record->end();
    auto result = co_await record->release();
    co_return result;
  }

  bool still_held(const Lease& lease) const override {
    return record_ && record_->hold().owner == lease.owner && !record_->has_ended();
  }

 private:
  Env& env_;
  LockOptions options_;
  MakeRenewedRecord make_;
  std::shared_ptr<RenewedRecord> record_;
};

}  // namespace

RenewedRecord::RenewedRecord(Env& env, const LockOptions& options, std::string lock)
    : env_(env),
      lease_(options.settings.duration("lease")),
      client_(env, options.servers.front(), client_options(options.settings)) {
  hold_.lock = std::move(lock);
  hold_.owner = env.name() + "_" + env.random().token();
}

Task<Result<void>> RenewedRecord::release() {
  const auto erased = co_await send(request_if_owner(Action::erase));
  if (erased) co_return Result<void>();
  if (erased.error().code != ErrorCode::held) co_return fail(erased.error());
  co_return fail(ErrorCode::lost, "the record belongs to another client");
}

Request RenewedRecord::request(Action action) const {
  Request about;
  about.action = action;
  about.key = lock_key(hold_.lock);
  if (action == Action::put) about.fields[std::string(record_owner_field)] = hold_.owner;
  return about;
}

Request RenewedRecord::request_if_owner(Action action) const {
  Request own = request(action);
  own.condition.field = record_owner_field;
  own.condition.value = hold_.owner;
  return own;
}

Task<Result<Record>> RenewedRecord::send(Request request) {
  auto response = co_await client_.call(std::move(request));
  if (!response) co_return fail(response.error());
  if (response->status == Status::unavailable) co_return fail(ErrorCode::refused, "503");
  if (response->status == Status::conflict) co_return fail(ErrorCode::held);
  if (response->status == Status::missing) co_return fail(ErrorCode::lost, "the record is gone");
  co_return std::move(response->record);
}

std::int64_t RenewedRecord::wall_ms() const {
  return env_.wall_now().time_since_epoch() / 1ms;
}

std::unique_ptr<Lock> make_renewing_lock(Env& client, LockOptions options, MakeRenewedRecord make) {
  return std::make_unique<RenewingLock>(client, std::move(options), make);
}

void interpret_renewed_record(const KeyChange& change, std::vector<GrantNote>& out) {
  interpret_record(change, record_owner_field, out);
}

}  // namespace lockstep::records
