// Writing to files, pipes and sockets, and to the standard output and error.
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <climits>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/datagrams.hpp"
#include "programs/syscalls/sync.hpp"

namespace lockstep::programs::calls {
namespace {

constexpr std::size_t largest_chunk = 1 << 20;  // of a program's data that is copied at once

struct WriteRequest {
  std::vector<iovec> parts;
  std::optional<std::uint64_t> offset{};  // none: the file's own position
  int socket_flags = 0;
  int file_flags = 0;       // RWF_*
  bool is_copyable = true;  // false if more than plain bytes is sent, such as descriptors

  std::size_t size() const {
    std::size_t total = 0;
    for (const iovec& part : parts) total += part.iov_len;
    return total;
  }
};

WriteRequest write_request_of(const Thread& thread) {
  const int number = thread.number();
  WriteRequest request;
  if (number == SYS_sendmsg || number == SYS_sendmmsg) {
    const auto message = thread.peek<msghdr>(thread.argument(1));
    request.parts = thread.iovecs(message.msg_iov, message.msg_iovlen);
    request.socket_flags = thread.integer(number == SYS_sendmsg ? 2 : 3);
    request.is_copyable = number == SYS_sendmsg && message.msg_controllen == 0;
  } else if (number == SYS_writev || number == SYS_pwritev || number == SYS_pwritev2) {
    request.parts = thread.iovecs(pointer_to(thread.argument(1)), thread.argument(2));
  } else if (number == SYS_sendfile) {
    request.parts = {{nullptr, thread.argument(3)}};
  } else {
    request.parts = {{pointer_to(thread.argument(1)), thread.argument(2)}};
  }
  if (number == SYS_sendto) request.socket_flags = thread.integer(3);
  if (number == SYS_pwritev2) request.file_flags = thread.integer(5);
  const bool has_offset = number == SYS_pwrite64 || number == SYS_pwritev || number == SYS_pwritev2;
  if (has_offset && thread.argument(3) != UINT64_MAX) request.offset = thread.argument(3);
  return request;
}

/// The data of the call from byte `skip` on, up to `largest_chunk` bytes of it.
std::string read_chunk(const Thread& thread, const WriteRequest& request, std::size_t skip) {
  if (thread.number() != SYS_sendfile) return thread.gather(request.parts, skip, largest_chunk);
  const Descriptor source = thread.borrow(thread.integer(1));
  const off_t begin = thread.argument(2) != 0 ? thread.peek<off_t>(thread.argument(2))
                                              : ::lseek(source.number(), 0, SEEK_CUR);
  std::string bytes(std::min(request.size() - skip, largest_chunk), '\0');
  const ssize_t got =
      ::pread(source.number(), bytes.data(), bytes.size(), begin + static_cast<off_t>(skip));
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return bytes;
}

/// The reply to a call whose data Lockstep has written itself.
Reply report_written(const Thread& thread, std::size_t size) {
  const auto written = static_cast<off_t>(size);
  if (thread.number() == SYS_sendfile && thread.argument(2) != 0) {
    thread.poke(thread.argument(2), thread.peek<off_t>(thread.argument(2)) + written);
  } else if (thread.number() == SYS_sendfile) {
    ::lseek(thread.borrow(thread.integer(1)).number(), written, SEEK_CUR);
  }
  return {written};
}

// Regular files

bool is_synchronous(const WriteRequest& request, const Location& file) {
  const int flags = ::fcntl(file.base.number(), F_GETFL);
  return (flags & O_DSYNC) != 0 || (request.file_flags & (RWF_DSYNC | RWF_SYNC)) != 0;
}

Reply write_file(Kernel& kernel, const WriteRequest& request, const Location& file) {
  const int flags = ::fcntl(file.base.number(), F_GETFL);
  if (!file.is_writable() || (flags & O_ACCMODE) == O_RDONLY || request.size() == 0)
    return by_kernel;
  std::uint64_t offset = file.status.stx_size;
  if ((flags & O_APPEND) == 0 && (request.file_flags & RWF_APPEND) == 0) {
    offset = request.offset ? *request.offset
                            : static_cast<std::uint64_t>(::lseek(file.base.number(), 0, SEEK_CUR));
  }
  const bool extends = offset + request.size() > file.status.stx_size;
  if (extends && growth_fails(kernel, file)) return failed(ENOSPC);
  if (const int error = shared_write_error(kernel, file, extends)) return failed(error);
  kernel.files().before_write(file, offset, request.size(), kernel.now());
  return by_kernel;
}

Task<Reply> write_file_and_sync(Kernel& kernel, WriteRequest request, Location file) {
  co_await await_disk(kernel);
  if (sync_fails(kernel, file)) co_return failed(EIO);
  const Reply reply = write_file(kernel, request, file);
  const auto synced = std::make_shared<Location>(std::move(file));
  kernel.after_call([&kernel, synced] { kernel.files().sync(*synced, kernel.now().steady); });
  co_return reply;
}

// Pipes and sockets

short poll_for_writing(const Descriptor& file) {
  pollfd events{file.number(), POLLOUT, 0};
  ::poll(&events, 1, 0);
  return events.revents;
}

bool has_no_reader(const Descriptor& file) {
  return (poll_for_writing(file) & (POLLERR | POLLHUP)) != 0;
}

/// Whether the kernel could make the program wait, which it must never do.
bool may_block(const WriteRequest& request, const Location& file) {
  const int flags = ::fcntl(file.base.number(), F_GETFL);
  const bool is_refused = (flags & O_ACCMODE) == O_RDONLY || request.offset.has_value();
  if (is_refused || (flags & O_NONBLOCK) != 0 || (request.socket_flags & MSG_DONTWAIT) != 0) {
    return false;
  }
  const short events = poll_for_writing(file.base);
  if ((events & (POLLERR | POLLHUP)) != 0) return false;
  return (events & POLLOUT) == 0 || request.size() > PIPE_BUF;
}

/// Only stream sockets and pipes take a message in parts.
bool takes_parts(const Location& file) {
  int type = SOCK_STREAM;
  socklen_t size = sizeof type;
  if (file.is(S_IFSOCK)) ::getsockopt(file.base.number(), SOL_SOCKET, SO_TYPE, &type, &size);
  return type == SOCK_STREAM;
}

/// No program runs meanwhile, so none can see that the pipe is non-blocking for a moment.
ssize_t write_without_blocking(Kernel& kernel, const Thread& thread, const Location& file,
                               const std::string& bytes) {
  LocalConnections& local = kernel.network().local();
  const std::uint64_t inode = file.status.stx_ino;
  if (file.is(S_IFSOCK) && local.tap_of(inode))
    return local.send(inode, file.base, bytes, {thread.process->node_pid, thread.serial});
  const int number = file.base.number();
  if (file.is(S_IFSOCK))
    return ::send(number, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  const int flags = ::fcntl(number, F_GETFL);
  ::fcntl(number, F_SETFL, flags | O_NONBLOCK);
  const ssize_t written = ::write(number, bytes.data(), bytes.size());
  const int error = errno;
  ::fcntl(number, F_SETFL, flags);
  errno = error;
  return written;
}

/// Writes as much as fits, waits for the reader, and repeats that until all is written.
Task<Reply> write_stream(Kernel& kernel, Thread& thread, WriteRequest request, Location file) {
  const Deadline deadline = kernel.socket_deadline(thread, file.base, SO_SNDTIMEO);
  const bool copies = request.is_copyable && takes_parts(file);
  std::size_t done = 0;
  while (done < request.size() && !has_no_reader(file.base)) {
    if (copies) {
      const std::string bytes = read_chunk(thread, request, done);
      const ssize_t written =
          bytes.empty() ? 0 : write_without_blocking(kernel, thread, file, bytes);
      if (written == 0 || (written < 0 && errno != EAGAIN)) break;
      if (written > 0) {
        done += static_cast<std::size_t>(written);
        kernel.publish();
        continue;
      }
    }
    thread.ready = [&file] { return poll_for_writing(file.base) != 0; };
    const bool is_ready = co_await kernel.wait_until(thread, deadline);
    thread.ready = nullptr;
    if (!is_ready && done == 0) co_return failed(EAGAIN);
    if (!is_ready || thread.interrupted || !copies) break;
  }
  kernel.may_wake_others();
  if (done == 0) co_return by_kernel;  // It has room now, or fails with the right error and signal.
  thread.interrupted = false;          // write(2) reports what it wrote before a signal came.
  co_return report_written(thread, done);
}

/// Each line is reported before the program continues.
Task<Reply> write_output(Kernel& kernel, Thread& thread, WriteRequest request,
                         Output::Stream stream) {
  const std::string text = read_chunk(thread, request, 0);
  for (std::size_t at = 0; at < text.size();) {
    at += kernel.output().take(stream, std::string_view(text).substr(at), thread.process->node_pid);
    if (text[at - 1] != '\n') continue;
    const std::function<bool()> must_wait =
        std::exchange(kernel.shared_run().holds_back_writer, {});
    co_await kernel.env().step("output");  // a fault that waits for this line is injected here
    while (must_wait && must_wait()) co_await kernel.env().sleep_for(50ms);
  }
  if (kernel.output().total() > kernel.shared_run().limits.output) {
    kernel.give_up(thread, "has printed more than " +
                               std::to_string(kernel.shared_run().limits.output >> 20) + " MiB");
  }
  co_return report_written(thread, text.size());
}

/// Shows the bytes to the tap, once for each call.
bool must_yield_before(Kernel& kernel, Thread& thread, const WriteRequest& request,
                       Socket& socket) {
  CallProgress& progress = thread.progress;
  if (kernel.shared_run().previews_calls && socket.tap && socket.connection &&
      !std::exchange(progress.was_previewed, true)) {
    progress.must_yield = socket.tap->before_send(socket.preview(read_chunk(thread, request, 0)));
  }
  return progress.must_yield;
}

/// Lockstep makes the write itself, because the tap must know how much of it the socket takes.
std::optional<Reply> write_to_local_store(Kernel& kernel, Thread& thread,
                                          const WriteRequest& request, const Location& file) {
  const LocalConnections& local = kernel.network().local();
  kernel.start().finish("it uses a store on a unix socket");
  const std::uint64_t inode = file.status.stx_ino;
  const std::string bytes = read_chunk(thread, request, 0);
  CallProgress& progress = thread.progress;
  if (kernel.shared_run().previews_calls && !std::exchange(progress.was_previewed, true)) {
    progress.must_yield = local.tap_of(inode)->before_send(bytes);
    progress.is_held_back = [&local, inode] {
      return local.tap_of(inode) != nullptr && local.tap_of(inode)->delays_bytes();
    };
  }
  if (!progress.must_yield) kernel.announce_request(thread);
  if (progress.must_yield || may_block(request, file)) return std::nullopt;
  kernel.may_wake_others();
  const ssize_t written = write_without_blocking(kernel, thread, file, bytes);
  return written > 0 ? report_written(thread, static_cast<std::size_t>(written)) : by_kernel;
}

std::optional<Reply> try_write_to(Kernel& kernel, Thread& thread, const WriteRequest& request,
                                  const Location& file) {
  const bool is_output = kernel.output().stream_of(file) != Output::none;
  if (is_output || !(file.is(S_IFIFO) || file.is(S_IFCHR))) kernel.startup().end();
  if (file.is(S_IFREG)) {
    if (kernel.must_wait_for(thread, file)) return std::nullopt;
    if (request.parts.size() == 1)
      kernel.sqlite_calls().before_write(thread, file, request.parts[0]);
    if (thread.progress.must_yield || is_synchronous(request, file)) return std::nullopt;
    return write_file(kernel, request, file);
  }
  thread.has_spoken |= is_output;
  if (is_output) return std::nullopt;
  if (file.is(S_IFSOCK)) {
    Socket* const socket = kernel.network().find(file.status.stx_ino);
    if (const std::optional<Reply> sent = send_to_address(kernel, thread, socket)) return sent;
    LocalConnections& local = kernel.network().local();
    const std::uint64_t inode = file.status.stx_ino;
    if (local.is_new(inode)) local.recognize(inode, read_chunk(thread, request, 0));
    if (local.tap_of(inode) && request.is_copyable)
      return write_to_local_store(kernel, thread, request, file);
    if (socket && socket->error != 0) return failed(socket->take_error(file.base));
    if (socket && must_yield_before(kernel, thread, request, *socket)) return std::nullopt;
    if (socket && (socket->tap || socket->datagrams)) kernel.announce_request(thread);
    if (thread.progress.must_yield) return std::nullopt;
    if (socket) socket->writer = {thread.process->node_pid, thread.serial};
    if (socket && socket->codec) socket->codec->set_sender(thread.serial);
    if (socket && !socket->datagrams && socket->peer.port == 0) return failed(EPIPE);
  }
  const bool is_stream = file.is(S_IFSOCK) || file.is(S_IFIFO);
  if (is_stream && may_block(request, file)) return std::nullopt;
  kernel.may_wake_others();
  return by_kernel;
}

std::optional<Reply> try_write(Kernel& kernel, Thread& thread) {
  const Location file = kernel.files().paths().locate(thread.borrow(thread.integer(0)));
  return try_write_to(kernel, thread, write_request_of(thread), file);
}

Task<Reply> answer_with(Reply reply) {
  co_return reply;
}

Task<Reply> await_write(Kernel& kernel, Thread& thread);

Task<Reply> yield_and_write(Kernel& kernel, Thread& thread) {
  co_await kernel.yield_at_point(thread);
  const Reply reply = co_await await_write(kernel, thread);
  co_return reply;
}

Task<Reply> await_write(Kernel& kernel, Thread& thread) {
  Location file = kernel.files().paths().locate(thread.borrow(thread.integer(0)));
  WriteRequest request = write_request_of(thread);
  if (const auto reply = try_write_to(kernel, thread, request, file)) return answer_with(*reply);
  if (thread.progress.must_yield) return yield_and_write(kernel, thread);
  if (file.is(S_IFREG)) return write_file_and_sync(kernel, std::move(request), std::move(file));
  const Output::Stream stream = kernel.output().stream_of(file);
  if (stream != Output::none) return write_output(kernel, thread, std::move(request), stream);
  return write_stream(kernel, thread, std::move(request), std::move(file));
}

}  // namespace

LOCKSTEP_DEFINE_CALL(write, try_write, await_write)
LOCKSTEP_DEFINE_CALL(writev, try_write, await_write)
LOCKSTEP_DEFINE_CALL(pwrite64, try_write, await_write)
LOCKSTEP_DEFINE_CALL(pwritev, try_write, await_write)
LOCKSTEP_DEFINE_CALL(pwritev2, try_write, await_write)
LOCKSTEP_DEFINE_CALL(sendto, try_write, await_write)
LOCKSTEP_DEFINE_CALL(sendmsg, try_write, await_write)
LOCKSTEP_DEFINE_CALL(sendmmsg, try_write, await_write)
LOCKSTEP_DEFINE_CALL(sendfile, try_write, await_write)

}  // namespace lockstep::programs::calls
