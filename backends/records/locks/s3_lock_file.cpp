// s3-lock-file: acquire creates an object if it does not exist. Release reads the object's owner,
// and then deletes the object unconditionally.
//
// Guarantees mutual exclusion for holds of any length, but assumes that every holder releases. Only
// an operator (force-unlock) can free a dead holder's lock. The owner can change between the two
// requests of a release only if somebody else deletes the object.
// Source: Terraform, internal/backend/remote-state/s3/client.go, lockWithFile and unlockWithFile.
// Fencing token: none.

#include <memory>
#include <utility>

#include "backends/records/client.hpp"
#include "backends/records/locks/entry.hpp"

namespace lockstep::records {
namespace {

constexpr std::string_view id_field = "ID";

class S3LockFile final : public Lock {
 public:
  S3LockFile(Env& env, LockOptions options)
      : env_(env),
        settings_(std::move(options.settings)),
        client_(env, options.servers.front(), client_options(settings_)) {}

  /// Terraform tries once, or retries until its -lock-timeout if one is given.
  Task<Result<Lease>> acquire(std::string name, Duration patience) override {
    const SteadyTime give_up = env_.steady_now() + patience;
    const Duration pause = settings_.duration("retry_pause");
    bool in_doubt = false;
    for (;;) {
      auto lease = co_await attempt(name);
      if (lease) co_return lease;
      in_doubt |= !lease.error().definite();
      if (env_.steady_now() + pause >= give_up) break;
      co_await env_.sleep_for(pause);
    }
    if (in_doubt) co_return fail(ErrorCode::timeout, "the client may have created the object");
    co_return fail(ErrorCode::held);
  }

  Task<Result<void>> release(Lease lease) override {
    Request get;
    get.key = lock_key(lease.lock);
    const auto found = co_await client_.call(std::move(get));
    if (!found || found->status == Status::unavailable) {
      co_return fail(ErrorCode::refused, "the object could not be read");
    }
    if (found->record.field(id_field) != lease.owner) {
      co_return fail(ErrorCode::lost, "the object is missing or belongs to another client");
    }
    co_await env_.step("checked");
    Request erase;
    erase.action = Action::erase;
    erase.key = lock_key(lease.lock);
    const auto erased = co_await client_.call(std::move(erase));
    if (!erased) co_return fail(erased.error());
    if (erased->status == Status::unavailable) co_return fail(ErrorCode::refused, "503");
    co_return Result<void>();
  }

 private:
  Task<Result<Lease>> attempt(std::string name) {
    Lease lease;
    lease.owner = env_.name() + "_" + env_.random().token();
    Request create;
    create.action = Action::put;
    create.key = lock_key(name);
    create.fields = {{std::string(id_field), lease.owner}};
    create.condition.absent = true;
    const auto created = co_await client_.call(std::move(create));
    if (!created) co_return fail(created.error());
    if (created->status == Status::unavailable) co_return fail(ErrorCode::refused, "503");
    if (created->status != Status::ok) co_return fail(ErrorCode::held);
    lease.lock = std::move(name);
    co_return lease;
  }

  Env& env_;
  Settings settings_;
  Client client_;
};

std::unique_ptr<Lock> make_file(Env& client, LockOptions options) {
  return std::make_unique<S3LockFile>(client, std::move(options));
}

void interpret_file(const KeyChange& change, std::vector<GrantNote>& out) {
  interpret_record(change, id_field, out);
}

}  // namespace
}  // namespace lockstep::records

namespace lockstep {

Backend backends::s3_lock_file() {
  Backend lock = records::entry(
      {"s3-lock-file", "S3 object, created if absent; a release reads the owner, then deletes it",
       "Terraform, internal/backend/remote-state/s3/client.go"},
      10s, {{"retry_pause", Duration(1s), "delay between attempts"}}, false);
  lock.retells = {
      {"Terraform", "1.10 or later", "lockWithFile in the S3 backend, with use_lockfile"}};
  lock.claims.expires = false;
  lock.steps = {"checked"};
  lock.interpret = records::interpret_file;
  lock.connect = records::make_file;
  return lock;
}

}  // namespace lockstep
