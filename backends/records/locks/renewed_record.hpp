#pragma once
// Shared code for locks that poll for a record and renew it in a background task. Each lock
// implements three requests: acquire, renew and release.

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "backends/backend.hpp"
#include "backends/records/client.hpp"

namespace lockstep::records {

/// The state of one acquisition, shared by the lock and its renewal task.
class RenewedRecord {
 public:
  RenewedRecord(Env& env, const LockOptions& options, std::string lock);
  virtual ~RenewedRecord() = default;

  /// Makes one attempt. Fails with ErrorCode::held if another client has the lock.
  virtual Task<Result<void>> try_acquire() = 0;
  /// Returns false if the lock is lost. The holder is then notified, and renewals stop.
  virtual Task<bool> renew() = 0;
  /// Deletes the record if this owner still has it.
  virtual Task<Result<void>> release();
  virtual Duration renewal_pause() const = 0;

  const Lease& hold() const { return hold_; }
  bool has_ended() const { return ended_; }
  void end() { ended_ = true; }

 protected:
  /// Returns a request for the lock's record. A put stores this owner in it.
  Request request(Action action) const;
  Request request_if_owner(Action action) const;
  /// Sends the request and returns the record. Fails with ErrorCode::held if the condition is not
  /// met, and with ErrorCode::lost if the record does not exist.
  Task<Result<Record>> send(Request request);
  /// The client's wall clock, in ms.
  std::int64_t wall_ms() const;

  Env& env_;
  Duration lease_;

 private:
  Client client_;
  Lease hold_;
  bool ended_ = false;
};

using MakeRenewedRecord = std::shared_ptr<RenewedRecord> (*)(Env&, const LockOptions&, std::string);
std::unique_ptr<Lock> make_renewing_lock(Env& client, LockOptions options, MakeRenewedRecord make);
void interpret_renewed_record(const KeyChange& change, std::vector<GrantNote>& out);

/// Completes a Backend whose acquisitions are implemented by `Renewed`.
template <class Renewed>
Backend with_renewed_record(Backend lock) {
  lock.interpret = interpret_renewed_record;
  lock.connect = [](Env& client, LockOptions options) {
    const auto make = [](Env& env, const LockOptions& given, std::string name) {
      return std::shared_ptr<RenewedRecord>(std::make_shared<Renewed>(env, given, std::move(name)));
    };
    return make_renewing_lock(client, std::move(options), make);
  };
  return lock;
}

}  // namespace lockstep::records
