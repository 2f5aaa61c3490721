// azure-blob-lease: the storage service times a lease on a blob. The holder renews it after each
// third of the lease, and is notified of the loss if one renewal fails.
//
// Guarantees mutual exclusion for holds of any length, if the client keeps running and requests
// finish in time. The holder checks no deadline while it waits for a reply. Azure allows leases of
// 15 to 60 s and does not document its clock. This model uses a monotonic clock.
// Source: Azure Storage REST API, "Lease Blob"; DistributedLock, AzureBlobLeaseDistributedLock.cs
// and LeaseMonitor.cs.
// Fencing token: none.

#include <string>
#include <utility>

#include "backends/records/locks/entry.hpp"
#include "backends/records/locks/renewed_record.hpp"

namespace lockstep::records {
namespace {

class BlobLease final : public RenewedRecord {
 public:
  using RenewedRecord::RenewedRecord;

  Task<Result<void>> try_acquire() override {
    Request acquire = request(Action::put);
    acquire.condition.absent = true;
    acquire.lease = lease_;
    const auto leased = co_await send(std::move(acquire));
    if (!leased) co_return fail(leased.error());
    // The library reads the blob's metadata next. That fails if another client has the lease by
    // now.
    const auto read = co_await send(request_if_owner(Action::get));
    if (!read) co_return fail(ErrorCode::timeout, "the lease was granted but could not be used");
    answered_ = env_.steady_now();
    co_return Result<void>();
  }

  Task<bool> renew() override {
    if (env_.steady_now() - answered_ > lease_) co_return false;
    Request renewal = request_if_owner(Action::patch);
    renewal.lease = lease_;
    const auto renewed = co_await send(std::move(renewal));
    answered_ = env_.steady_now();
    co_return renewed.has_value();
  }

  Duration renewal_pause() const override { return lease_ / 3; }

 private:
  SteadyTime answered_{};
};

}  // namespace
}  // namespace lockstep::records

namespace lockstep {

Backend backends::azure_blob_lease() {
  Backend lock = records::entry(
      {"azure-blob-lease", "Azure blob lease, timed by the service and renewed in the background",
       "Azure Storage REST API, Lease Blob"},
      30s, {}, false);
  lock.retells = {
      {"DistributedLock (.NET)", "1.x", "AzureBlobLeaseDistributedLock, with HandleLostToken"}};
  lock.claims.checks_lease = true;
  lock.clients_time_leases = false;
  return records::with_renewed_record<records::BlobLease>(std::move(lock));
}

}  // namespace lockstep
