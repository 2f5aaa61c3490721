// The defaults for a lock that has no shared mode and no data store. They are not in the header,
// because every file that includes it would compile four more coroutines.
#include "env/lock.hpp"

namespace lockstep {

Task<Result<Lease>> Lock::acquire_shared(std::string, Duration) {
  co_return fail(ErrorCode::unsupported, "this lock does not support shared acquisition");
}

Task<Result<StoredValue>> Lock::guarded_read(Lease, std::string) {
  co_return fail(ErrorCode::unsupported, "this lock has no data store to read from");
}

Task<Result<StoredValue>> Lock::guarded_write(Lease, std::string, std::int64_t) {
  co_return fail(ErrorCode::unsupported, "this lock has no data store to write to");
}

Task<Result<void>> Lock::guarded_write_all(std::vector<GuardedWrite>) {
  co_return fail(ErrorCode::unsupported, "this lock's store can't write several values at once");
}

}  // namespace lockstep
