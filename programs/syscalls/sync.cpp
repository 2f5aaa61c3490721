// Syncing takes as long as the simulated disk takes, and makes changes survive a power loss.
#include "programs/syscalls/sync.hpp"

#include <sys/mman.h>

#include <cerrno>

#include "programs/kernel/kernel.hpp"
#include "programs/kernel/memory_map.hpp"
#include "sim/interceptor.hpp"
#include "sim/world.hpp"

namespace lockstep::programs {
namespace {

int shared_disk_error(Kernel& kernel, const Location& file, sim::SharedDiskUse use) {
  if (file.storage != Storage::shared) return 0;
  for (const auto& interceptor : kernel.node().world().interceptors()) {
    const int error = interceptor->on_shared_disk(kernel.node(), use);
    if (error == 0) continue;
    kernel.shared_run().on_disk_error();
    return error;
  }
  return 0;
}

}  // namespace

Task<void> await_disk(Kernel& kernel) {
  (void)co_await kernel.env().disk().sync("real-programs");
}

bool sync_fails(Kernel& kernel, const Location& file) {
  if (shared_disk_error(kernel, file, sim::SharedDiskUse::sync) != 0) return true;
  const bool fails =
      kernel.node().program_trouble().failing_syncs > 0 && file.storage == Storage::disk;
  if (fails) kernel.shared_run().on_disk_error();
  return fails;
}

bool growth_fails(Kernel& kernel, const Location& file) {
  const bool fails =
      kernel.node().program_trouble().full_disks > 0 && file.storage == Storage::disk;
  if (fails) kernel.shared_run().on_disk_error();
  return fails;
}

bool creation_fails(Kernel& kernel, const Location& entry) {
  return !entry.exists() && entry.base &&
         shared_disk_error(kernel, entry, sim::SharedDiskUse::create) != 0;
}

int shared_write_error(Kernel& kernel, const Location& file, bool extends) {
  return shared_disk_error(kernel, file,
                           extends ? sim::SharedDiskUse::extend : sim::SharedDiskUse::overwrite);
}

namespace calls {
namespace {

Task<Reply> sync_file(Kernel& kernel, Thread& thread) {
  const Location file = kernel.files().paths().locate(thread.borrow(thread.integer(0)));
  if (!file.is(S_IFREG) && !file.is(S_IFDIR)) co_return by_kernel;  // which reports the error
  const bool is_of_sqlite = kernel.sqlite_calls().before_sync(thread, file);
  while (thread.progress.must_yield) {
    co_await kernel.yield_at_point(thread);
    kernel.sqlite_calls().before_sync(thread, file);
  }
  const auto& listener = kernel.shared_run().before_sync;
  if (listener && !is_of_sqlite && file.is(S_IFREG) && file.storage != Storage::shared)
    listener(kernel.env());
  co_await await_disk(kernel);
  if (sync_fails(kernel, file)) co_return failed(EIO);
  kernel.files().sync(file, kernel.now().steady);
  co_return Reply();
}

Task<Reply> sync_disk(Kernel& kernel) {
  co_await await_disk(kernel);
  kernel.files().sync_all(kernel.now().steady);
  co_return Reply();
}

}  // namespace

Task<Reply> fsync(Kernel& kernel, Thread& thread) {
  return sync_file(kernel, thread);
}
Task<Reply> fdatasync(Kernel& kernel, Thread& thread) {
  return sync_file(kernel, thread);
}
Task<Reply> sync(Kernel& kernel, Thread&) {
  return sync_disk(kernel);
}
Task<Reply> syncfs(Kernel& kernel, Thread&) {
  return sync_disk(kernel);
}

Task<Reply> msync(Kernel& kernel, Thread& thread) {
  if ((thread.integer(2) & MS_SYNC) == 0) co_return by_kernel;
  co_await await_disk(kernel);
  const std::uint64_t begin = thread.argument(0);
  for (const Mapping& mapping : memory_map(thread.tid)) {
    if (mapping.end <= begin || mapping.begin >= begin + thread.argument(1)) continue;
    PathResolver& paths = kernel.files().paths();
    const Location file = paths.locate(paths.in_node(mapping.path), false);
    if (!file.exists()) continue;
    if (sync_fails(kernel, file)) co_return failed(EIO);
    kernel.files().sync(file, kernel.now().steady);
  }
  co_return by_kernel;
}

}  // namespace calls
}  // namespace lockstep::programs
