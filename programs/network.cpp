#include "programs/network.hpp"

#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>

#include "programs/interfaces.hpp"
#include "programs/kernel.hpp"
#include "programs/names.hpp"

namespace lockstep::programs {
namespace {

constexpr int buffer_size = 4 << 20;
constexpr Duration connect_patience = 127s;  // tcp_syn_retries = 6, as Linux has it

std::string told(const Run& run, const std::string& bytes) {
  return run.words_for && !bytes.empty() ? run.words_for(bytes) : bytes;
}

/// Bytes between two real programs. None: the sender will send no more (shutdown).
struct Bytes {
  const Run& run;
  std::string bytes;
  void fold(Digest& digest) const { digest.fold(std::string_view(bytes)); }
  std::string describe() const { return told(run, bytes); }
};

/// A datagram between two real programs.
struct Packet {
  const Run& run;
  Ports ports;
  std::string bytes;
  void fold(Digest& digest) const {
    digest.fold(std::uint64_t{ports.to} << 16 | ports.from);
    digest.fold(std::string_view(bytes));
  }
  std::string describe() const { return told(run, bytes); }
};

void set_buffer(int file, int size) {
  ::setsockopt(file, SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
}

struct stat status_of(const Descriptor& file) {
  struct stat status{};
  if (file) ::fstat(file.number(), &status);
  return status;
}

void watch_socket(const Descriptor& wires, Socket& socket, std::uint32_t events) {
  epoll_event event{events, {.ptr = &socket}};
  if (::epoll_ctl(wires.number(), EPOLL_CTL_MOD, socket.wire.number(), &event) != 0) {
    ::epoll_ctl(wires.number(), EPOLL_CTL_ADD, socket.wire.number(), &event);
  }
}

}  // namespace

Network::Network(Kernel& kernel) : kernel_(kernel), wires_(::epoll_create1(EPOLL_CLOEXEC)) {}

Socket* Network::find(const Descriptor& file) const {
  return find(status_of(file));
}

Socket* Network::find(const struct stat& status) const {
  if (!S_ISSOCK(status.st_mode)) return nullptr;
  for (const auto& socket : sockets_) {
    if (socket->inode == status.st_ino) return socket.get();
  }
  return nullptr;
}

Socket& Network::make(Descriptor& theirs, bool datagrams) {
  Socket& socket = *sockets_.emplace_back(std::make_unique<Socket>());
  int ends[2] = {-1, -1};
  // Packets, not SOCK_DGRAM: only a pair that is connected tells when one end is closed.
  const int type = datagrams ? SOCK_SEQPACKET : SOCK_STREAM;
  (void)::socketpair(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends);
  for (const int end : ends) set_buffer(end, buffer_size);
  socket.wire = Descriptor(ends[0]);
  theirs = Descriptor(ends[1]);
  socket.inode = status_of(theirs).st_ino;
  socket.datagrams = datagrams;
  // Its end is told; more is heard of a stream once it is connected.
  watch_socket(wires_, socket, datagrams ? std::uint32_t{EPOLLIN} : 0u);
  if (datagrams && !datagrams_.frame()) {
    datagrams_ = receive_datagrams();
    datagrams_.frame().resume();
  }
  return socket;
}

int Network::bind(Socket& socket, Address to) {
  if (to.port == 0) to.port = next_port_++;
  for (const auto& other : sockets_) {
    const bool taken = other->listens || (other->datagrams && other.get() != &socket);
    const bool same = other->datagrams == socket.datagrams && other->family == socket.family;
    if (taken && same && other->own.port == to.port) return EADDRINUSE;
  }
  socket.own = to;
  return 0;
}

int Network::listen(Socket& socket) {
  if (std::exchange(socket.listens, true)) return 0;
  if (socket.own.port == 0) socket.own.port = next_port_++;
  const std::uint16_t port = socket.own.port;
  Task<void>& door = doors_.try_emplace(port, nullptr).first->second;
  if (door.frame()) return 0;  // it listens there already, for the other family
  kernel_.env().listen(port);
  door = welcome(port);
  door.frame().resume();
  return 0;
}

Socket* Network::listener_at(std::uint16_t port) const {
  Socket* found = nullptr;
  for (const auto& socket : sockets_) {
    const bool fits = socket->listens && !socket->over && socket->own.port == port;
    // All that comes is of IPv4.
    if (fits && (!found || found->family == AF_INET6)) found = socket.get();
  }
  return found;
}

Task<void> Network::welcome(std::uint16_t port) {
  for (;;) {
    ConnectionPtr connection = co_await kernel_.env().accept(port);
    Socket* const listener = listener_at(port);
    if (!listener) continue;  // it was closed just now
    Descriptor theirs;
    Socket& socket = make(theirs);
    socket.unaccepted = std::move(theirs);
    socket.connection = std::move(connection);
    const bool from_itself = socket.connection->peer() == kernel_.env().id();
    const std::uint32_t ip = from_itself ? loopback_ip : ip_of(socket.connection->peer());
    socket.own = {own_ip_to(ip), port};
    socket.peer = {ip, socket.connection->ports().from};
    socket.family = listener->family;
    socket.settled = true;
    watch_socket(wires_, socket, EPOLLIN);
    listener->backlog.push_back(&socket);
    (void)::send(listener->wire.number(), "!", 1, MSG_NOSIGNAL);
    socket.life = pump(socket);
    socket.life.frame().resume();
    kernel_.look();
  }
}

std::uint32_t Network::own_ip_to(std::uint32_t peer) const {
  return peer >> 24 == 127 ? loopback_ip : ip_of(kernel_.env().id());
}

int Network::connect(Socket& socket, const Address& to, const Descriptor& own, bool blocks) {
  if (socket.datagrams) {
    socket.peer = to;
    if (socket.own.port == 0) socket.own = {own_ip_to(to.ip), next_port_++};
    return 0;
  }
  // A second connect asks what became of the first: hiredis does. A third tries again.
  if (socket.failure != 0) return std::exchange(socket.failure, 0);
  if (socket.settled && socket.connection) return EISCONN;
  if (!std::exchange(socket.settled, false) && socket.life.frame()) return EALREADY;
  const bool to_itself = to.ip == any_ip || to.ip >> 24 == 127;
  const auto& hosts = kernel_.shared().hosts();
  const auto host = std::find_if(hosts.begin(), hosts.end(),
                                 [&](const Host& each) { return ip_of(each.node) == to.ip; });
  if (!to_itself && host == hosts.end()) return EHOSTUNREACH;
  socket.peer = {to.ip == any_ip ? loopback_ip : to.ip, to.port};
  socket.own = {own_ip_to(socket.peer.ip), socket.own.port};
  if (socket.own.port == 0) socket.own.port = next_port_++;
  if (host != hosts.end() && host->codec) socket.codec = host->codec(kernel_.env());
  if (!blocks) {  // it must not be writable before it is connected: a small buffer is filled
    socket.connecting = Descriptor(::fcntl(own.number(), F_DUPFD_CLOEXEC, 0));
    set_buffer(own.number(), 0);
    const char filler[256] = {};
    while (::send(own.number(), filler, sizeof filler, MSG_DONTWAIT | MSG_NOSIGNAL) > 0) {
    }
  }
  socket.life = dial(socket, to_itself ? kernel_.env().id() : host->node);
  socket.life.frame().resume();
  return EINPROGRESS;
}

Task<void> Network::dial(Socket& socket, NodeId to) {
  const Ports ports{socket.peer.port, socket.own.port};
  const Deadline until = kernel_.clocks().after(connect_patience);
  auto made = co_await kernel_.env().connect(to, ports, until);
  if (!made) {
    settle(socket, made.error().code == ErrorCode::refused ? ECONNREFUSED : ETIMEDOUT);
    co_return;
  }
  socket.connection = std::move(*made);
  if (socket.idle > 0s) socket.connection->keep_alive(socket.idle);
  settle(socket, 0);
  co_await pump(socket);
}

void Network::settle(Socket& socket, int failure) {
  socket.failure = failure;
  socket.settled = true;
  if (socket.connecting) {
    char filler[4096];
    while (::read(socket.wire.number(), filler, sizeof filler) > 0) {
    }
    set_buffer(socket.connecting.number(), buffer_size);
    socket.connecting.close();
  }
  watch_socket(wires_, socket, EPOLLIN);
  kernel_.look();
}

/// What the peer sends comes into the program's receive buffer.
Task<void> Network::pump(Socket& socket) {
  const int wire = socket.wire.number();
  for (;;) {
    const auto frame = co_await socket.connection->receive();
    if (!frame) break;
    const Bytes* const plain = content_of<Bytes>(*frame);
    if (!plain && !socket.codec) continue;  // not for a real program
    const std::string bytes = plain ? plain->bytes : socket.codec->bytes_of(*frame);
    if (plain && bytes.empty()) ::shutdown(wire, SHUT_WR);
    for (std::size_t sent = 0; sent < bytes.size();) {
      const ssize_t some = ::send(wire, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
      if (some < 0 && errno != EAGAIN) break;
      if (some < 0) {
        co_await kernel_.env().sleep_for(1ms);  // the program doesn't read
      } else {
        sent += static_cast<std::size_t>(some);
      }
    }
    if (socket.codec && socket.codec->is_over()) ::shutdown(wire, SHUT_WR);
    kernel_.look();
  }
  socket.was_reset = socket.connection->was_reset();
  ::shutdown(wire, SHUT_WR);
  kernel_.look();
}

void Network::post(Socket& socket, Address to, std::string bytes) {
  if (socket.own.port == 0) socket.own = {own_ip_to(to.ip), next_port_++};
  if (socket.family == AF_NETLINK) {
    for (const auto& answer : answer_netlink(bytes, socket.own.port, ip_of(kernel_.env().id()))) {
      deliver(socket, {}, answer);
    }
    return;
  }
  if (to.port == 53) return deliver(socket, to, answer_dns(bytes, kernel_.shared().hosts()));
  const Ports ports{to.port, socket.own.port};
  const bool to_itself = to.ip == any_ip || to.ip >> 24 == 127;
  for (const Host& host : kernel_.shared().hosts()) {
    const bool is_meant = to_itself ? host.node == kernel_.env().id() : ip_of(host.node) == to.ip;
    if (!is_meant) continue;
    return kernel_.env().post(host.node,
                              make_frame(Packet{kernel_.shared(), ports, std::move(bytes)}));
  }
}

void Network::deliver(Socket& socket, Address from, const std::string& bytes) {
  const ssize_t sent = ::send(socket.wire.number(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (sent >= 0) socket.senders.push_back(from);  // else its buffer is full: the datagram is lost
}

Task<void> Network::receive_datagrams() {
  for (;;) {
    const Datagram datagram = co_await kernel_.env().receive_datagram();
    const Packet* const packet = content_of<Packet>(datagram.frame);
    const bool from_itself = datagram.from == kernel_.env().id();
    const std::uint32_t ip = from_itself ? loopback_ip : ip_of(datagram.from);
    for (const auto& socket : sockets_) {
      const bool is_udp = socket->datagrams && socket->family != AF_NETLINK;
      if (!packet || !is_udp || socket->own.port != packet->ports.to) continue;
      deliver(*socket, Address{ip, packet->ports.from}, packet->bytes);
      break;
    }
    kernel_.look();
  }
}

void Network::send_datagrams(Socket& socket) {
  char bytes[65536];
  for (ssize_t got = 0; (got = ::read(socket.wire.number(), bytes, sizeof bytes)) > 0;) {
    post(socket, socket.peer, std::string(bytes, static_cast<std::size_t>(got)));
  }
}

void Network::send_written(Socket& socket, bool ended) {
  if (!socket.connection) return;
  if (socket.codec) {
    while (Frame frame = socket.codec->take(socket.written)) {
      (void)socket.connection->send(std::move(frame));
    }
    return;
  }
  if (!socket.written.empty()) {
    const Frame bytes = make_frame(Bytes{kernel_.shared(), std::exchange(socket.written, {})});
    // A peer that is gone answers with a reset: from then on writing fails.
    if (!socket.connection->send(bytes)) {
      socket.was_reset = true;
      ::epoll_ctl(wires_.number(), EPOLL_CTL_DEL, socket.wire.number(), nullptr);
      ::shutdown(socket.wire.number(), SHUT_RD);
    }
  }
  if (ended) (void)socket.connection->send(make_frame(Bytes{kernel_.shared(), {}}));
}

void Network::watch_output(int pipe) {
  epoll_event event{EPOLLIN | EPOLLET, {.ptr = nullptr}};
  ::epoll_ctl(wires_.number(), EPOLL_CTL_ADD, pipe, &event);
}

void Network::carry() {
  epoll_event ready[16];
  for (int count = 0; (count = ::epoll_wait(wires_.number(), ready, 16, 0)) > 0;) {
    const auto is_output = [](const epoll_event& event) { return event.data.ptr == nullptr; };
    if (std::any_of(ready, ready + count, is_output)) kernel_.output().drain();
    for (int each = 0; each < count; ++each) {
      if (is_output(ready[each])) continue;
      Socket& socket = *static_cast<Socket*>(ready[each].data.ptr);
      const bool closed = (ready[each].events & EPOLLHUP) != 0;  // by the last who had it
      socket.over |= closed;
      if (closed) ::epoll_ctl(wires_.number(), EPOLL_CTL_DEL, socket.wire.number(), nullptr);
      if (socket.datagrams) {
        send_datagrams(socket);
        continue;
      }
      char bytes[65536];
      ssize_t got = 0;
      while ((got = ::read(socket.wire.number(), bytes, sizeof bytes)) > 0) {
        if (socket.settled) socket.written.append(bytes, static_cast<std::size_t>(got));
      }
      const bool ended = got == 0 && !closed;
      if (closed && got < 0 && errno == ECONNRESET && socket.connection) {
        socket.connection->close_by_reset();  // it had left something unread
      }
      send_written(socket, ended);
      if (ended) watch_socket(wires_, socket, 0);
    }
  }
  std::erase_if(sockets_, [](const auto& socket) { return socket->over; });
  std::erase_if(doors_, [&](const auto& door) {
    if (listener_at(door.first)) return false;
    kernel_.env().stop_listening(door.first);
    return true;
  });
}

/// As a kernel does it: by a reset where the program has left something unread.
void Network::close() {
  for (const auto& socket : sockets_) {
    int unread = 0;
    const bool known = ::ioctl(socket->wire.number(), SIOCOUTQ, &unread) == 0;
    if (socket->connection && known && unread > 0) socket->connection->close_by_reset();
  }
  for (const auto& [port, door] : doors_) kernel_.env().stop_listening(port);
}

}  // namespace lockstep::programs
