#include "programs/syscalls/datagrams.hpp"

#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>

#include "programs/kernel/kernel.hpp"
#include "programs/syscalls/unix_sockets.hpp"

namespace lockstep::programs {
namespace {

constexpr std::size_t largest_datagram = 65'536;

struct Outgoing {
  std::vector<iovec> parts;
  std::uint64_t address = 0;
  std::uint64_t address_size = 0;
};

std::vector<Outgoing> outgoing_messages(const Thread& thread) {
  const int number = thread.number();
  if (number == SYS_sendto) {
    const iovec all{pointer_to(thread.argument(1)), thread.argument(2)};
    return {{{all}, thread.argument(4), thread.argument(5)}};
  }
  int count = number == SYS_sendmsg ? 1 : 0;
  if (number == SYS_sendmmsg) count = std::min(thread.integer(2), UIO_MAXIOV);
  std::vector<Outgoing> messages;
  for (std::uint64_t at = thread.argument(1); count-- > 0; at += sizeof(mmsghdr)) {
    const auto header = thread.peek<msghdr>(at);
    messages.push_back({thread.iovecs(header.msg_iov, header.msg_iovlen),
                        reinterpret_cast<std::uint64_t>(header.msg_name), header.msg_namelen});
  }
  return messages;
}

/// The buffers into which the thread's call receives.
std::vector<iovec> receive_buffers(const Thread& thread) {
  if (thread.number() == SYS_readv) {
    return thread.iovecs(pointer_to(thread.argument(1)), thread.argument(2));
  }
  if (thread.number() != SYS_recvmsg) {
    return {{pointer_to(thread.argument(1)), thread.argument(2)}};
  }
  const auto message = thread.peek<msghdr>(thread.argument(1));
  return thread.iovecs(message.msg_iov, message.msg_iovlen);
}

int flags_of(const Thread& thread) {
  if (thread.number() == SYS_recvfrom) return thread.integer(3);
  return thread.number() == SYS_recvmsg ? thread.integer(2) : 0;
}

void write_sender(const Thread& thread, const Socket& socket, const Address& sender) {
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
  if (!socket.senders.empty()) write_sender(thread, socket, socket.senders.front());
  if (!peeks && !socket.senders.empty()) socket.senders.pop_front();
  std::size_t taken = 0;
  for (const iovec& part : receive_buffers(thread)) {
    const std::size_t size = std::min(part.iov_len, static_cast<std::size_t>(got) - taken);
    thread.write(reinterpret_cast<std::uint64_t>(part.iov_base), bytes.data() + taken, size);
    taken += size;
  }
  // With MSG_TRUNC, recv(2) returns the datagram's full length even if the buffer is smaller.
  return {(flags_of(thread) & MSG_TRUNC) != 0 ? got : static_cast<std::int64_t>(taken)};
}

std::optional<Reply> send_to_address(Kernel& kernel, Thread& thread, Socket* socket) {
  const std::vector<Outgoing> messages = outgoing_messages(thread);
  if (socket == nullptr) {
    for (const Outgoing& message : messages) {
      const int error = check_unix_address(kernel, thread, message.address, message.address_size);
      if (error != 0) return failed(error);
    }
    return std::nullopt;
  }
  if (!socket->datagrams || messages.empty() || messages.front().address == 0) return std::nullopt;
  const std::optional<Address> to = read_address(thread, messages.front().address);
  if (!to) return failed(ENETUNREACH);
  std::string bytes = thread.gather(messages.front().parts, 0, largest_datagram);
  const auto size = static_cast<std::uint32_t>(bytes.size());
  kernel.announce_request(thread);
  kernel.network().post(*socket, *to, std::move(bytes));
  kernel.may_wake_others();
  if (thread.number() != SYS_sendmmsg) return Reply{size};
  // sendmmsg(2) may send fewer messages than it was given.
  thread.poke(thread.argument(1) + offsetof(mmsghdr, msg_len), size);
  return Reply{1};
}

}  // namespace lockstep::programs
