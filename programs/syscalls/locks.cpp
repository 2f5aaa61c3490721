// File locks, which some lock libraries are made of. The kernel keeps the locks. A call that would
// wait for one waits here instead, in simulated time.
#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>

#include "programs/files/record_locks.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/kernel/scheduler.hpp"

namespace lockstep::programs::calls {
namespace {

Location locked_file(Kernel& kernel, const Thread& thread) {
  return kernel.files().paths().locate(thread.borrow(thread.integer(0)));
}

bool can_wait(const Thread& thread, bool is_flock) {
  const int operation = thread.integer(1);
  if (is_flock) return (operation & (LOCK_NB | LOCK_UN)) == 0;
  return operation == F_SETLKW || operation == F_OFD_SETLKW;
}

/// Locks of flock and F_OFD_SETLKW belong to the open file description, which Lockstep shares, so
/// it takes them for the program. A lock of F_SETLKW belongs to the process, which has to take it
/// itself once it is free.
std::optional<Reply> try_lock(const Thread& thread, const Location& file, bool is_flock) {
  auto wanted = thread.peek<struct flock>(is_flock ? 0 : thread.argument(2));
  if (!is_flock && thread.integer(1) == F_SETLKW) {
    const bool is_free = find_lock_holder(file, wanted, thread.process->pid) == 0;
    return is_free ? std::optional(by_kernel) : std::nullopt;
  }
  const int result = is_flock ? ::flock(file.base.number(), thread.integer(1) | LOCK_NB)
                              : ::fcntl(file.base.number(), F_OFD_SETLK, &wanted);
  if (result == 0) return Reply();
  return errno == EWOULDBLOCK ? std::nullopt : std::optional(failed(errno));
}

template <bool IsFlock>
std::optional<Reply> lock_now(Kernel& kernel, Thread& thread) {
  const Location file = locked_file(kernel, thread);
  if (kernel.must_wait_for(thread, file)) return std::nullopt;
  if (!IsFlock) kernel.sqlite_calls().before_fcntl(thread, file);
  if (thread.progress.must_yield) return std::nullopt;
  kernel.may_wake_others();
  if (!file.base || !can_wait(thread, IsFlock)) return by_kernel;
  return try_lock(thread, file, IsFlock);
}

template <bool IsFlock>
Task<Reply> await_lock(Kernel& kernel, Thread& thread) {
  while (thread.progress.must_yield) {
    co_await kernel.yield_at_point(thread);
    const std::optional<Reply> at_once = lock_now<IsFlock>(kernel, thread);
    if (at_once) co_return *at_once;
  }
  const Location file = locked_file(kernel, thread);
  std::optional<RecordLockWaits::Wait> registered;
  if (!IsFlock && thread.integer(1) == F_SETLKW) {
    const int pid = thread.process->pid;
    const auto wanted = thread.peek<struct flock>(thread.argument(2));
    registered.emplace(kernel.shared_run().machines().record_lock_waits(), pid,
                       [&file, wanted, pid] { return find_lock_holder(file, wanted, pid); });
    if (registered->closes_cycle()) co_return failed(EDEADLK);
  }
  std::optional<Reply> reply;
  thread.ready = [&] {
    // A lock that Lockstep has taken stays taken. One that was only free may not be so any more.
    if (!reply || reply->by_kernel) reply = try_lock(thread, file, IsFlock);
    return reply.has_value();
  };
  for (bool is_ready = false; !is_ready;) {
    Deadline retry = never;
    if (!file.is_private())
      retry = kernel.clocks().deadline_after(draw_lock_retry_delay(kernel.env().random()));
    is_ready = co_await kernel.wait_until(thread, retry);
  }
  co_return reply.value_or(failed(EINTR));
}

}  // namespace

LOCKSTEP_DEFINE_CALL(flock, lock_now<true>, await_lock<true>)
LOCKSTEP_DEFINE_CALL(fcntl, lock_now<false>, await_lock<false>)

}  // namespace lockstep::programs::calls
