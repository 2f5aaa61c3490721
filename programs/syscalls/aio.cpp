// Linux AIO on regular files. io_submit moves the data at once, as a write to the page cache does,
// and kernel/async_io.hpp reports the completion. Linux itself answers io_cancel with EINVAL, which
// is also its answer for a real operation on a file.
#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/sync.hpp"

namespace lockstep::programs::calls {
namespace {

constexpr std::uint32_t most_events = 65'536;  // the default of /proc/sys/fs/aio-max-nr
/// Linux rounds a context's ring up to a page, so a program may exceed what it has asked for.
constexpr std::uint32_t fewest_events = 126;
constexpr int known_flags = RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND;

template <class T>
bool copy_in(const Thread& thread, std::uint64_t from, T& value) {
  return thread.read(from, &value, sizeof value) == sizeof value;
}

bool is_write(const iocb& block) {
  return block.aio_lio_opcode == IOCB_CMD_PWRITE || block.aio_lio_opcode == IOCB_CMD_PWRITEV;
}

bool is_vectored(const iocb& block) {
  return block.aio_lio_opcode == IOCB_CMD_PREADV || block.aio_lio_opcode == IOCB_CMD_PWRITEV;
}

/// Reads or writes the parts from `offset` on. Returns the number of bytes, or a negative errno.
std::int64_t transfer(const Thread& thread, const Descriptor& file, bool writes,
                      const std::vector<iovec>& parts, off_t offset) {
  constexpr std::size_t chunk = 64 << 10;
  constexpr std::size_t alignment = 4096;  // The file may have O_DIRECT.
  const std::unique_ptr<void, decltype(&std::free)> buffer(std::aligned_alloc(alignment, chunk),
                                                           std::free);
  std::int64_t done = 0;
  for (const iovec& part : parts) {
    for (std::size_t at = 0; at < part.iov_len; at += chunk) {
      const std::size_t size = std::min(chunk, part.iov_len - at);
      const std::uint64_t address = reinterpret_cast<std::uint64_t>(part.iov_base) + at;
      if (thread.read(address, buffer.get(), size) != size) return done > 0 ? done : -EFAULT;
      const ssize_t moved = writes ? ::pwrite(file.number(), buffer.get(), size, offset + done)
                                   : ::pread(file.number(), buffer.get(), size, offset + done);
      if (moved < 0) return done > 0 ? done : -errno;
      if (!writes) thread.write(address, buffer.get(), static_cast<std::size_t>(moved));
      done += moved;
      if (static_cast<std::size_t>(moved) < size) return done;
    }
  }
  return done;
}

std::int64_t write_parts(Kernel& kernel, const Thread& thread, const iocb& block,
                         const Location& file, const std::vector<iovec>& parts) {
  std::uint64_t size = 0;
  for (const iovec& part : parts) size += part.iov_len;
  if (size == 0) return 0;
  const bool appends = (::fcntl(file.base.number(), F_GETFL) & O_APPEND) != 0 ||
                       (block.aio_rw_flags & RWF_APPEND) != 0;
  const std::uint64_t offset =
      appends ? file.status.stx_size : static_cast<std::uint64_t>(block.aio_offset);
  const bool grows = offset + size > file.status.stx_size;
  // The allocation of blocks would make the call wait (io_submit(2)).
  if (grows && (block.aio_rw_flags & RWF_NOWAIT) != 0) return -EAGAIN;
  if (grows && growth_fails(kernel, file)) return -ENOSPC;
  kernel.files().before_write(file, offset, size, kernel.now());
  return transfer(thread, file.base, true, parts, static_cast<off_t>(offset));
}

/// Fills in the operation's result, or returns why it cannot be submitted.
Reply read_or_write(Kernel& kernel, const Thread& thread, const iocb& block,
                    AioOperation& operation) {
  const int flags = ::fcntl(operation.file.base.number(), F_GETFL);
  const bool writes = is_write(block);
  if ((block.aio_rw_flags & ~known_flags) != 0) return failed(EOPNOTSUPP);
  if ((flags & O_ACCMODE) == (writes ? O_RDONLY : O_WRONLY)) return failed(EBADF);
  if (block.aio_offset < 0 || block.aio_nbytes > (is_vectored(block) ? UIO_MAXIOV : INT64_MAX)) {
    return failed(EINVAL);
  }
  std::vector<iovec> parts{{pointer_to(block.aio_buf), block.aio_nbytes}};
  if (is_vectored(block)) {
    parts.resize(block.aio_nbytes);
    const std::size_t size = parts.size() * sizeof(iovec);
    if (thread.read(block.aio_buf, parts.data(), size) != size) return failed(EFAULT);
  }
  operation.event.res = writes
                            ? write_parts(kernel, thread, block, operation.file, parts)
                            : transfer(thread, operation.file.base, false, parts, block.aio_offset);
  if (operation.event.res <= 0) return {};
  // O_DIRECT bypasses the page cache, but not the disk's own, so it is not durable (open(2)).
  operation.syncs =
      writes && ((flags & O_DSYNC) != 0 || (block.aio_rw_flags & (RWF_DSYNC | RWF_SYNC)) != 0);
  operation.waits_for_disk = operation.syncs || (flags & O_DIRECT) != 0;
  return {};
}

Reply prepare(Kernel& kernel, const Thread& thread, const iocb& block, AioOperation& operation) {
  const Location& file = operation.file;
  const bool is_local = file.is_private() || file.storage == Storage::host;
  switch (block.aio_lio_opcode) {
    case IOCB_CMD_PREAD:
    case IOCB_CMD_PREADV:
    case IOCB_CMD_PWRITE:
    case IOCB_CMD_PWRITEV:
      if (!is_local || !file.is(S_IFREG)) return kernel.refuse(thread, EINVAL);
      return read_or_write(kernel, thread, block, operation);
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
      if (block.aio_buf != 0 || block.aio_offset != 0 || block.aio_nbytes != 0 ||
          block.aio_rw_flags != 0 || (!file.is(S_IFREG) && !file.is(S_IFDIR))) {
        return failed(EINVAL);
      }
      operation.syncs = operation.waits_for_disk = true;
      return {};
    case IOCB_CMD_POLL: return kernel.refuse(thread, EINVAL);  // as before Linux 4.18
    default: return failed(EINVAL);
  }
}

/// `slot` is the address of a pointer to the control block.
Reply submit(Kernel& kernel, const Thread& thread, AioContext& context, std::uint64_t slot) {
  std::uint64_t address = 0;
  iocb block{};
  if (!copy_in(thread, slot, address) || !copy_in(thread, address, block)) return failed(EFAULT);
  if (block.aio_reserved2 != 0) return failed(EINVAL);
  if (context.in_flight + context.completed.size() >= context.capacity) return failed(EAGAIN);
  Descriptor file = thread.borrow(static_cast<int>(block.aio_fildes));
  if (!file || (::fcntl(file.number(), F_GETFL) & O_PATH) != 0) return failed(EBADF);
  AioOperation operation{.event = {block.aio_data, address, 0, 0},
                         .file = kernel.files().paths().locate(std::move(file))};
  if ((block.aio_flags & IOCB_FLAG_RESFD) != 0) {
    operation.eventfd = thread.borrow(static_cast<int>(block.aio_resfd));
    if (!operation.eventfd) return failed(EBADF);
    if (timer_id_of(operation.eventfd) == 0) return failed(EINVAL);
  }
  const Reply prepared = prepare(kernel, thread, block, operation);
  if (prepared.error == 0) kernel.async_io().start(context, std::move(operation));
  return prepared;
}

}  // namespace

Reply io_setup(Kernel& kernel, Thread& thread) {
  const auto events = static_cast<std::uint32_t>(thread.argument(0));
  aio_context_t id = 0;
  if (!copy_in(thread, thread.argument(1), id)) return failed(EFAULT);
  if (id != 0 || events == 0) return failed(EINVAL);
  if (events > most_events) return failed(EAGAIN);
  const AioContext* const context =
      kernel.async_io().open(*thread.process, std::max(2 * events, fewest_events));
  if (context == nullptr) return kernel.refuse(thread, EAGAIN);
  thread.poke(thread.argument(1), context->id);
  return {};
}

Reply io_submit(Kernel& kernel, Thread& thread) {
  AioContext* const context = kernel.async_io().find(*thread.process, thread.argument(0));
  const auto count = static_cast<std::int64_t>(thread.argument(1));
  if (context == nullptr || count < 0) return failed(EINVAL);
  for (std::int64_t done = 0; done < count; ++done) {
    const std::uint64_t slot = thread.argument(2) + static_cast<std::uint64_t>(done) * sizeof slot;
    const Reply reply = submit(kernel, thread, *context, slot);
    if (reply.error != 0) return done == 0 ? reply : Reply{done};
  }
  return {count};
}

Task<Reply> io_getevents(Kernel& kernel, Thread& thread) {
  const auto find = [&] { return kernel.async_io().find(*thread.process, thread.argument(0)); };
  const auto least = static_cast<std::int64_t>(thread.argument(1));
  const auto most = static_cast<std::int64_t>(thread.argument(2));
  const bool has_timeout = thread.argument(4) != 0;
  timespec timeout{};
  if (has_timeout && !copy_in(thread, thread.argument(4), timeout)) co_return failed(EFAULT);
  if (least < 0 || least > most) co_return failed(EINVAL);
  // Another thread may destroy the context meanwhile.
  thread.ready = [&] { return find() == nullptr || std::ssize(find()->completed) >= least; };
  const Deadline deadline =
      has_timeout ? kernel.clocks().deadline_after(to_duration(timeout)) : never;
  (void)co_await kernel.wait_until(thread, deadline);
  AioContext* const context = find();
  if (context == nullptr) co_return failed(EINVAL);
  std::int64_t count = 0;
  for (std::uint64_t to = thread.argument(3); count < most && !context->completed.empty();
       ++count, to += sizeof(io_event)) {
    io_event old{};
    if (!copy_in(thread, to, old)) {
      if (count > 0) break;
      co_return failed(EFAULT);
    }
    thread.poke(to, context->completed.front());
    context->completed.pop_front();
  }
  if (count > 0) thread.interrupted = false;  // Events that were taken must reach the program.
  co_return Reply{count};
}

Task<Reply> io_destroy(Kernel& kernel, Thread& thread) {
  AioContext* const context = kernel.async_io().find(*thread.process, thread.argument(0));
  if (context == nullptr) co_return failed(EINVAL);
  context->is_closed = true;
  kernel.may_wake_others();
  // No signal interrupts this wait, so it cannot use wait_until.
  while (kernel.async_io().is_busy(*thread.process, thread.argument(0))) {
    co_await kernel.env().sleep_for(100us);
  }
  co_return Reply();
}

}  // namespace lockstep::programs::calls
