// Reading from what may have nothing yet: pipes, sockets, terminals. Files are the kernel's.
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include "programs/calls/datagrams.hpp"
#include "programs/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

bool is_readable(int file) {
  pollfd one{file, POLLIN, 0};
  return ::poll(&one, 1, 0) > 0;
}

/// /dev/random and /dev/urandom.
bool is_chance(const struct stat& status) {
  return S_ISCHR(status.st_mode) &&
         (status.st_rdev == ::makedev(1, 8) || status.st_rdev == ::makedev(1, 9));
}

bool never_blocks(const Thread& thread, int file) {
  const int number = thread.number();
  const int flags = number == SYS_recvfrom  ? thread.integer(3)
                    : number == SYS_recvmsg ? thread.integer(2)
                                            : 0;
  return (flags & MSG_DONTWAIT) != 0 || (::fcntl(file, F_GETFL) & O_NONBLOCK) != 0;
}

/// There is something to read, or the end of all.
Reply reply_when_ready(const Thread& thread, Socket* socket, const Descriptor& file) {
  if (socket && std::exchange(socket->was_reset, false)) return failed(ECONNRESET);
  return socket && socket->datagrams ? take_datagram(thread, *socket, file) : by_kernel;
}

/// `file`: a double of what the thread reads from. `socket`: what that turns out to be.
std::optional<Reply> look_for_data(Kernel& kernel, const Thread& thread, const Descriptor& file,
                                   Socket*& socket) {
  struct stat status{};
  if (!file || ::fstat(file.number(), &status) != 0) return by_kernel;
  if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) return by_kernel;
  if (is_chance(status) && thread.number() == SYS_read) {
    return fill_by_chance(kernel, thread, thread.argument(1), thread.argument(2));
  }
  socket = kernel.network().find(status);
  const bool waits = !(socket && socket->was_reset) && !is_readable(file.number()) &&
                     !never_blocks(thread, file.number());
  return waits ? std::nullopt : std::optional(reply_when_ready(thread, socket, file));
}

Task<Reply> await_data(Kernel& kernel, Thread& thread) {
  const Descriptor file = thread.borrow(thread.integer(0));
  Socket* socket = nullptr;
  const std::optional<Reply> at_once = look_for_data(kernel, thread, file, socket);
  if (at_once) co_return *at_once;
  Deadline deadline = never;
  if (socket && socket->patience > 0s) deadline = kernel.clocks().after(socket->patience);
  thread.ready = [&file] { return is_readable(file.number()); };
  const bool is_ready = co_await kernel.until(thread, deadline);
  co_return is_ready ? reply_when_ready(thread, socket, file) : failed(EAGAIN);
}

}  // namespace

#define LOCKSTEP_DEFINE(name)                                                       \
  std::optional<Reply> name##_now(Kernel& kernel, Thread& thread) {                 \
    Socket* socket = nullptr;                                                       \
    return look_for_data(kernel, thread, thread.borrow(thread.integer(0)), socket); \
  }                                                                                 \
  Task<Reply> name(Kernel& kernel, Thread& thread) {                                \
    return await_data(kernel, thread);                                              \
  }
LOCKSTEP_DEFINE(read)
LOCKSTEP_DEFINE(readv)
LOCKSTEP_DEFINE(recvfrom)
LOCKSTEP_DEFINE(recvmsg)
#undef LOCKSTEP_DEFINE

}  // namespace lockstep::programs::calls
