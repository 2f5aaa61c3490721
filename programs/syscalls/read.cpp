// Reading from what may have nothing yet: pipes, sockets, terminals. Files are the kernel's.
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/datagrams.hpp"
#include "programs/syscalls/paths.hpp"

namespace lockstep::programs::calls {
namespace {

bool is_readable(int file) {
  pollfd one{file, POLLIN, 0};
  return ::poll(&one, 1, 0) > 0;
}

/// /dev/random and /dev/urandom.
bool is_random_device(const Location& file) {
  const std::uint32_t minor = file.status.stx_rdev_minor;
  return file.is(S_IFCHR) && file.status.stx_rdev_major == 1 && (minor == 8 || minor == 9);
}

bool never_blocks(const Thread& thread, int file) {
  const int number = thread.number();
  const int flags = number == SYS_recvfrom  ? thread.integer(3)
                    : number == SYS_recvmsg ? thread.integer(2)
                                            : 0;
  return (flags & MSG_DONTWAIT) != 0 || (::fcntl(file, F_GETFL) & O_NONBLOCK) != 0;
}

/// As in Linux, a program reads the data that it has received before it gets the error.
bool has_pending_error(const Socket& socket, const Descriptor& file) {
  int unread = 0;
  return socket.error != 0 && ::ioctl(file.number(), FIONREAD, &unread) == 0 && unread == 0;
}

std::optional<Reply> try_read_from(Kernel& kernel, Thread& thread, const Location& file) {
  if (kernel.must_wait_to_read(thread, file)) return std::nullopt;
  if (kernel.timers().take_cancellation(file.base)) return failed(ECANCELED);
  // An eventfd is an anonymous inode. Depending on the kernel, it has no type or is a regular file.
  const bool is_file = file.is(S_IFDIR) || (file.is(S_IFREG) && file.storage != Storage::other);
  if (is_file && kernel.start().reports_all_calls() && file.base.is_read_only())
    note_file_use(thread, file, CallProgress::FileUse::inspects);
  if (is_file) note_lookup(kernel, thread, file);
  if (!file.base || is_file) return by_kernel;
  if (is_random_device(file) && thread.number() == SYS_read) {
    return write_random_bytes(kernel, thread, thread.argument(1), thread.argument(2));
  }
  Socket* const socket = file.is(S_IFSOCK) ? kernel.network().find(file.status.stx_ino) : nullptr;
  if (socket && has_pending_error(*socket, file.base)) return failed(socket->take_error(file.base));
  if (socket && !socket->datagrams && socket->peer.port == 0) return failed(ENOTCONN);
  const int number = file.base.number();
  if (!is_readable(number) && !never_blocks(thread, number)) return std::nullopt;
  if (file.is(S_IFSOCK)) {
    Tap* const tap =
        socket ? socket->tap.get() : kernel.network().local().tap_of(file.status.stx_ino);
    if (tap) tap->read_by({thread.process->node_pid, thread.serial});
  }
  if (!socket) kernel.may_wake_others();  // A writer may be waiting for room.
  return socket && socket->datagrams ? take_datagram(thread, *socket, file.base) : by_kernel;
}

std::optional<Reply> try_read(Kernel& kernel, Thread& thread) {
  return try_read_from(kernel, thread,
                       kernel.files().paths().locate(thread.borrow(thread.integer(0))));
}

Task<Reply> await_data(Kernel& kernel, Thread& thread) {
  const Location file = kernel.files().paths().locate(thread.borrow(thread.integer(0)));
  const std::optional<Reply> at_once = try_read_from(kernel, thread, file);
  if (at_once) co_return *at_once;
  const Deadline deadline = kernel.socket_deadline(thread, file.base, SO_RCVTIMEO);
  thread.ready = [&file] { return is_readable(file.base.number()); };
  const bool is_ready = co_await kernel.wait_until(thread, deadline);
  if (!is_ready || thread.interrupted) co_return failed(EAGAIN);
  co_return try_read_from(kernel, thread, file).value_or(by_kernel);
}

}  // namespace

LOCKSTEP_DEFINE_CALL(read, try_read, await_data)
LOCKSTEP_DEFINE_CALL(readv, try_read, await_data)
LOCKSTEP_DEFINE_CALL(recvfrom, try_read, await_data)
LOCKSTEP_DEFINE_CALL(recvmsg, try_read, await_data)

}  // namespace lockstep::programs::calls
