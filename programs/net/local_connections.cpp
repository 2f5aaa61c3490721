#include "programs/net/local_connections.hpp"

#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs {
namespace {

template <class T>
T unix_socket_option(const Descriptor& socket, int name) {
  T value{};
  socklen_t size = sizeof value;
  ::getsockopt(socket.number(), SOL_SOCKET, name, &value, &size);
  return value;
}

/// SO_PEERCRED gives the process that called listen, both for the listener and for its clients.
/// The address is empty if `get_name` fails.
std::pair<int, std::string> listener_behind(const Descriptor& socket, const auto& get_name) {
  sockaddr_un address{};
  socklen_t size = sizeof address;
  if (get_name(socket.number(), reinterpret_cast<sockaddr*>(&address), &size) != 0) return {};
  return {unix_socket_option<ucred>(socket, SO_PEERCRED).pid,
          std::string(address.sun_path, sizeof address.sun_path)};
}

std::uint64_t inode_of_socket(const Descriptor& socket) {
  struct stat status{};
  ::fstat(socket.number(), &status);
  return status.st_ino;
}

/// A unix socket is writable while at most a quarter of its buffer is used (net/unix/af_unix.c).
bool takes_at_once(const Descriptor& socket, std::size_t size) {
  pollfd events{socket.number(), POLLOUT, 0};
  ::poll(&events, 1, 0);
  return events.revents == POLLOUT &&
         std::cmp_less(size, unix_socket_option<int>(socket, SO_SNDBUF) / 2);
}

}  // namespace

/// A descriptor would keep the socket open. An entry of epoll does not, and it reports a hang-up
/// when the other end is closed.
std::uint64_t LocalConnections::watch(const Descriptor& socket, const std::shared_ptr<Link>& link) {
  if (!hang_ups_) hang_ups_ = Descriptor(::epoll_create1(EPOLL_CLOEXEC));
  const std::uint64_t inode = inode_of_socket(socket);
  epoll_event event{EPOLLONESHOT, {.u64 = inode}};
  ::epoll_ctl(hang_ups_.number(), EPOLL_CTL_ADD, socket.number(), &event);
  links_[inode] = link;
  return inode;
}

void LocalConnections::on_connect(const Descriptor& client) {
  const auto listener = listener_behind(client, ::getpeername);
  if (listener.second.empty() || unix_socket_option<int>(client, SO_TYPE) != SOCK_STREAM ||
      links_.contains(inode_of_socket(client)))
    return;
  const std::shared_ptr<Link>& link = unaccepted_[listener].emplace_back(std::make_shared<Link>());
  link->client = watch(client, link);
}

void LocalConnections::on_accept(const Descriptor& listener, const Descriptor& server) {
  std::deque<std::shared_ptr<Link>>& queue = unaccepted_[listener_behind(listener, ::getsockname)];
  if (queue.empty()) return;
  queue.front()->server = watch(server, queue.front());
  queue.pop_front();
}

bool LocalConnections::is_new(std::uint64_t socket) const {
  const auto found = links_.find(socket);
  return found != links_.end() && found->second->is_new;
}

void LocalConnections::recognize(std::uint64_t socket, std::string_view first_bytes) {
  if (first_bytes.empty()) return;
  Link& link = *links_.at(socket);
  link.is_new = false;
  const Run& run = kernel_.shared_run();
  Env& env = kernel_.env();
  if (!run.is_local_store || !run.is_local_store(env, first_bytes, socket == link.server)) return;
  link.client_tap = run.tap(env, {.peer = env.id(), .is_unix = true});
  link.server_tap = run.tap(env, {.peer = env.id(), .is_server = true, .is_unix = true});
}

Tap* LocalConnections::tap_of(std::uint64_t socket) const {
  const auto found = links_.find(socket);
  if (found == links_.end()) return nullptr;
  const Link& link = *found->second;
  return (socket == link.client ? link.client_tap : link.server_tap).get();
}

/// A fault changes the bytes in the tap, but the tap must see only what the socket takes.
ssize_t LocalConnections::send(std::uint64_t socket, const Descriptor& file, std::string bytes,
                               ThreadId thread) {
  const Link& link = *links_.at(socket);
  const auto send_bytes = [&] {
    return ::send(file.number(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  };
  const bool fits = takes_at_once(file, bytes.size());
  const ssize_t size = fits ? std::ssize(bytes) : send_bytes();
  if (size <= 0) return size;
  bytes.resize(static_cast<std::size_t>(size));
  const std::string sent_early = fits ? "" : bytes;
  tap_of(socket)->sent(bytes, thread);
  if (fits) send_bytes();
  if (!fits && bytes != sent_early) {
    kernel_.shared_run().give_up(kernel_.env().name() +
                                 ": a fault cannot change a message that fills a unix socket");
  }
  (socket == link.client ? link.server_tap : link.client_tap)->received(bytes);
  return size;
}

void LocalConnections::remove_closed() {
  epoll_event event{};
  while (!links_.empty() && ::epoll_wait(hang_ups_.number(), &event, 1, 0) > 0) {
    const auto closed = links_.extract(std::uint64_t{event.data.u64});
    if (!closed) continue;
    Link& link = *closed.mapped();
    link.server_tap.reset();
    link.client_tap.reset();
    links_.erase(link.client);
    links_.erase(link.server);
  }
}

}  // namespace lockstep::programs
