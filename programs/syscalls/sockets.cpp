// TCP as programs ask for it.
#include <fcntl.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include <algorithm>
#include <cerrno>

#include "programs/kernel/kernel.hpp"
#include "programs/net/netlink.hpp"
#include "programs/syscalls/unix_sockets.hpp"

namespace lockstep::programs::calls {
namespace {

bool blocks(const Descriptor& file) {
  return (::fcntl(file.number(), F_GETFL) & O_NONBLOCK) == 0;
}

Socket* socket_of(Kernel& kernel, const Thread& thread) {
  return kernel.network().find(thread.borrow(thread.integer(0)));
}

/// Of a socket between the processes of one node: the kernel has it, and answers once it is ready.
Task<Reply> accept_local(Kernel& kernel, Thread& thread, int flags) {
  const Descriptor file = thread.borrow(thread.integer(0));
  if (!file || !blocks(file)) co_return accept_unix_socket(kernel, thread, file, flags);
  thread.ready = [&file] {
    pollfd one{file.number(), POLLIN, 0};
    return ::poll(&one, 1, 0) > 0;
  };
  const Deadline deadline = kernel.socket_deadline(thread, file, SO_RCVTIMEO);
  const bool is_ready = co_await kernel.wait_until(thread, deadline);
  if (!is_ready || thread.interrupted) co_return failed(EAGAIN);
  co_return accept_unix_socket(kernel, thread, file, flags);
}

Task<Reply> take_client(Kernel& kernel, Thread& thread, int flags) {
  Socket* const listener = socket_of(kernel, thread);
  if (!listener) {
    const Reply reply = co_await accept_local(kernel, thread, flags);
    co_return reply;
  }
  if (!listener->listens) co_return failed(EINVAL);
  const Descriptor file = thread.borrow(thread.integer(0));
  const Deadline deadline = kernel.socket_deadline(thread, file, SO_RCVTIMEO);
  thread.ready = [listener] { return !listener->backlog.empty(); };
  if (blocks(file)) (void)co_await kernel.wait_until(thread, deadline);
  char bell = 0;
  if (listener->backlog.empty() || ::recv(file.number(), &bell, 1, MSG_DONTWAIT) != 1) {
    co_return failed(EAGAIN);
  }
  Socket& client = *listener->backlog.front();
  listener->backlog.pop_front();
  if ((flags & SOCK_NONBLOCK) == 0) ::fcntl(client.unaccepted.number(), F_SETFL, O_RDWR);
  write_address(thread, thread.argument(1), thread.argument(2), client.peer, client.family);
  const Reply given =
      kernel.install_descriptor(thread, client.unaccepted, (flags & SOCK_CLOEXEC) != 0);
  client.unaccepted.close();
  co_return given;
}

/// A failed non-blocking connect has closed the wire, so a new attempt needs a new socket.
Socket& renew(Kernel& kernel, const Thread& thread, const Socket& old, Descriptor& own) {
  const int flags = ::fcntl(own.number(), F_GETFL);
  Socket& fresh = kernel.network().make(own);
  ::fcntl(own.number(), F_SETFL, flags);
  fresh.family = old.family;
  fresh.options = old.options;
  (void)kernel.install_descriptor(thread, own, true, thread.integer(0));
  return fresh;
}

/// Replaces a unix socket with a TCP connection. It waits even if the socket does not block,
/// because a program expects no EINPROGRESS from a unix socket.
Task<Reply> connect_to_service(Kernel& kernel, Thread& thread, Descriptor own, Address service) {
  const int flags = ::fcntl(own.number(), F_GETFL);
  Socket& socket = kernel.network().make(own);
  ::fcntl(own.number(), F_SETFL, flags);
  socket.family = AF_INET;
  (void)kernel.install_descriptor(thread, own, true, thread.integer(0));
  const int begun = kernel.network().connect(socket, service, own, true);
  if (begun != EINPROGRESS) co_return failed(begun);
  thread.ready = [&socket] { return socket.settled; };
  (void)co_await kernel.wait_until(thread, never);
  co_return failed(socket.take_error(own));
}

/// The options that describe the socket. Programs cannot set them.
std::optional<int> describe_socket(Socket& socket, const Descriptor& file, int name) {
  switch (name) {
    case SO_ERROR: return socket.take_error(file);
    case SO_TYPE: return socket.datagrams ? SOCK_DGRAM : SOCK_STREAM;
    case SO_DOMAIN: return socket.family;
    case SO_PROTOCOL: return socket.datagrams ? IPPROTO_UDP : IPPROTO_TCP;
    case SO_ACCEPTCONN: return socket.listens ? 1 : 0;
    default: return std::nullopt;
  }
}

}  // namespace

Reply socket(Kernel& kernel, Thread& thread) {
  const int family = thread.integer(0);
  const int type = thread.integer(1);
  if (family == AF_UNIX) return by_kernel;
  const int protocol = thread.integer(2);
  const bool netlink =
      family == AF_NETLINK && (protocol == NETLINK_ROUTE || protocol == NETLINK_SOCK_DIAG);
  if (family != AF_INET && family != AF_INET6 && !netlink) {
    return kernel.refuse(thread, EAFNOSUPPORT);
  }
  const bool datagrams = netlink || (type & 0xf) == SOCK_DGRAM;
  if ((type & 0xf) != SOCK_STREAM && !datagrams) return kernel.refuse(thread, EAFNOSUPPORT);
  Descriptor theirs;
  Socket& socket = kernel.network().make(theirs, datagrams);
  socket.family = family;
  socket.protocol = protocol;
  if ((type & SOCK_NONBLOCK) == 0) ::fcntl(theirs.number(), F_SETFL, O_RDWR);
  return kernel.install_descriptor(thread, theirs, (type & SOCK_CLOEXEC) != 0);
}

Reply bind(Kernel& kernel, Thread& thread) {
  Socket* const socket = socket_of(kernel, thread);
  if (!socket) return bind_unix_socket(kernel, thread);
  const std::optional<Address> to = read_address(thread, thread.argument(1));
  return failed(to ? kernel.network().bind(*socket, *to) : EADDRNOTAVAIL);
}

Reply listen(Kernel& kernel, Thread& thread) {
  Socket* const socket = socket_of(kernel, thread);
  if (!socket) return by_kernel;
  return failed(kernel.network().listen(*socket, thread.integer(1)));
}

Reply getsockname(Kernel& kernel, Thread& thread) {
  const Socket* const socket = socket_of(kernel, thread);
  if (!socket) return by_kernel;
  write_address(thread, thread.argument(1), thread.argument(2), socket->own, socket->family);
  return {};
}

Reply getpeername(Kernel& kernel, Thread& thread) {
  const Socket* const socket = socket_of(kernel, thread);
  if (!socket) return by_kernel;
  const bool is_connected =
      socket->datagrams ? socket->peer.port != 0 : socket->connection && socket->wire;
  if (!is_connected) return failed(ENOTCONN);
  write_address(thread, thread.argument(1), thread.argument(2), socket->peer, socket->family);
  return {};
}

Reply setsockopt(Kernel& kernel, Thread& thread) {
  Socket* const socket = socket_of(kernel, thread);
  if (!socket) return by_kernel;
  constexpr std::uint32_t longest_option = 256;
  std::string value(std::min(static_cast<std::uint32_t>(thread.argument(4)), longest_option), '\0');
  thread.read(thread.argument(3), value.data(), value.size());
  const int error = socket->options.set(thread.integer(1), thread.integer(2), std::move(value));
  socket->apply_options();
  return failed(error);
}

Reply getsockopt(Kernel& kernel, Thread& thread) {
  const Descriptor file = thread.borrow(thread.integer(0));
  Socket* const socket = kernel.network().find(file);
  if (!socket) return by_kernel;
  const int level = thread.integer(1);
  std::string value = socket->options.get(level, thread.integer(2));
  if (level == SOL_SOCKET) {
    const std::optional<int> described = describe_socket(*socket, file, thread.integer(2));
    if (described) value = as_bytes(*described);
  }
  value.resize(std::min<std::size_t>(value.size(), thread.peek<socklen_t>(thread.argument(4))));
  thread.write(thread.argument(3), value.data(), value.size());
  thread.poke(thread.argument(4), static_cast<socklen_t>(value.size()));
  return {};
}

Task<Reply> accept(Kernel& kernel, Thread& thread) {
  return take_client(kernel, thread, 0);
}

Task<Reply> accept4(Kernel& kernel, Thread& thread) {
  return take_client(kernel, thread, thread.integer(3));
}

Task<Reply> connect(Kernel& kernel, Thread& thread) {
  Descriptor own = thread.borrow(thread.integer(0));
  Socket* socket = kernel.network().find(own);
  if (!socket) {
    const int error = check_unix_address(kernel, thread, thread.argument(1), thread.argument(2));
    const auto service = error == 0 ? std::nullopt : service_behind_unix_socket(kernel, thread);
    if (service) {
      const Reply reply = co_await connect_to_service(kernel, thread, std::move(own), *service);
      co_return reply;
    }
    kernel.may_wake_others();
    if (error != 0) co_return failed(error);
    const auto client = std::make_shared<Descriptor>(std::move(own));
    kernel.after_call([&kernel, client] { kernel.network().local().on_connect(*client); });
    co_return by_kernel;
  }
  if (socket->datagrams && thread.peek<sa_family_t>(thread.argument(1)) == AF_UNSPEC) {
    socket->peer = socket->own = {};  // getaddrinfo does this between the addresses that it sorts.
    co_return Reply();
  }
  const std::optional<Address> to = read_address(thread, thread.argument(1));
  if (!to) co_return failed(ENETUNREACH);
  if (!socket->wire && !socket->connection && socket->error == 0) {
    socket = &renew(kernel, thread, *socket, own);
  }
  const bool waits = blocks(own);
  const int begun = kernel.network().connect(*socket, *to, own, waits);
  if ((begun != EINPROGRESS && begun != EALREADY) || !waits) co_return failed(begun);
  const Deadline deadline = kernel.socket_deadline(thread, own, SO_SNDTIMEO);
  thread.ready = [socket] { return socket->settled; };
  const bool has_settled = co_await kernel.wait_until(thread, deadline);
  co_return failed(has_settled ? socket->take_error(own) : EINPROGRESS);
}

}  // namespace lockstep::programs::calls
