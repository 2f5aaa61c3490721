#include "programs/calls/datagrams.hpp"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>

#include "programs/kernel.hpp"

namespace lockstep::programs {
namespace {

constexpr std::size_t largest_datagram = 65'536;

std::vector<iovec> parts_at(const Thread& thread, std::uint64_t at, std::uint64_t count) {
  std::vector<iovec> parts(std::min<std::uint64_t>(count, 1024));
  thread.read(at, parts.data(), parts.size() * sizeof(iovec));
  return parts;
}

/// Where the call wants what it receives.
std::vector<iovec> room_of(const Thread& thread) {
  if (thread.number() == SYS_readv) {
    return parts_at(thread, thread.argument(1), thread.argument(2));
  }
  if (thread.number() != SYS_recvmsg) {
    return {{pointer_to(thread.argument(1)), thread.argument(2)}};
  }
  const auto message = thread.peek<msghdr>(thread.argument(1));
  return parts_at(thread, reinterpret_cast<std::uint64_t>(message.msg_iov), message.msg_iovlen);
}

int flags_of(const Thread& thread) {
  if (thread.number() == SYS_recvfrom) return thread.integer(3);
  return thread.number() == SYS_recvmsg ? thread.integer(2) : 0;
}

void tell_sender(const Thread& thread, const Socket& socket, const Address& sender) {
  if (thread.number() == SYS_recvfrom) {
    write_address(thread, thread.argument(4), thread.argument(5), sender, socket.family);
  }
  if (thread.number() != SYS_recvmsg) return;
  const std::uint64_t at = thread.argument(1);
  const auto message = thread.peek<msghdr>(at);
  write_address(thread, reinterpret_cast<std::uint64_t>(message.msg_name),
                at + offsetof(msghdr, msg_namelen), sender, socket.family);
  thread.poke(at + offsetof(msghdr, msg_controllen), std::uint64_t{0});
  thread.poke(at + offsetof(msghdr, msg_flags), 0);
}

}  // namespace

Reply take_datagram(const Thread& thread, Socket& socket, const Descriptor& file) {
  std::string bytes(largest_datagram, '\0');
  const bool peeks = (flags_of(thread) & MSG_PEEK) != 0;
  const ssize_t got =
      ::recv(file.number(), bytes.data(), bytes.size(), MSG_DONTWAIT | (peeks ? MSG_PEEK : 0));
  if (got < 0) return failed(errno);
  if (!socket.senders.empty()) tell_sender(thread, socket, socket.senders.front());
  if (!peeks && !socket.senders.empty()) socket.senders.pop_front();
  std::size_t taken = 0;
  for (const iovec& part : room_of(thread)) {
    const std::size_t size = std::min(part.iov_len, static_cast<std::size_t>(got) - taken);
    thread.write(reinterpret_cast<std::uint64_t>(part.iov_base), bytes.data() + taken, size);
    taken += size;
  }
  // MSG_TRUNC asks for the whole length, however little room there was: recv(2).
  return {(flags_of(thread) & MSG_TRUNC) != 0 ? got : static_cast<std::int64_t>(taken)};
}

namespace calls {

Reply sendto(Kernel& kernel, Thread& thread) {
  Socket* const socket = kernel.network().find(thread.borrow(thread.integer(0)));
  const std::optional<Address> to = read_address(thread, thread.argument(4));
  if (!socket || !socket->datagrams || !to) return by_kernel;
  std::string bytes(std::min<std::uint64_t>(thread.argument(2), largest_datagram), '\0');
  thread.read(thread.argument(1), bytes.data(), bytes.size());
  const std::int64_t size = std::ssize(bytes);
  kernel.network().post(*socket, *to, std::move(bytes));
  return {size};
}

Reply sendmsg(Kernel& kernel, Thread& thread) {
  const auto message = thread.peek<msghdr>(thread.argument(1));
  if (message.msg_name == nullptr) return by_kernel;
  Socket* const socket = kernel.network().find(thread.borrow(thread.integer(0)));
  const std::optional<Address> to =
      read_address(thread, reinterpret_cast<std::uint64_t>(message.msg_name));
  if (!socket || !socket->datagrams || !to) return by_kernel;
  std::string bytes;
  for (const iovec& part :
       parts_at(thread, reinterpret_cast<std::uint64_t>(message.msg_iov), message.msg_iovlen)) {
    std::string more(std::min(part.iov_len, largest_datagram), '\0');
    thread.read(reinterpret_cast<std::uint64_t>(part.iov_base), more.data(), more.size());
    bytes += more;
  }
  const std::int64_t size = std::ssize(bytes);
  kernel.network().post(*socket, *to, std::move(bytes));
  return {size};
}

}  // namespace calls
}  // namespace lockstep::programs
