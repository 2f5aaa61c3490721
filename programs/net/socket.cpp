#include "programs/net/socket.hpp"

#include <netinet/in.h>
#include <sys/ioctl.h>

#include <algorithm>

#include "sim/channel.hpp"

namespace lockstep::programs {

bool Socket::receives_at(const Address& to) const {
  if (own.port != to.port) return false;
  if (own.ip != any_ip) return own.ip == to.ip && own.is_ipv6 == to.is_ipv6;
  if (to.is_ipv6) return family == AF_INET6;
  return family == AF_INET || !options.is_on(IPPROTO_IPV6, IPV6_V6ONLY);
}

bool Socket::conflicts_with(const Socket& other) const {
  const bool is_netlink = family == AF_NETLINK || other.family == AF_NETLINK;
  if (is_netlink || datagrams != other.datagrams || own.port != other.own.port) return false;
  const Address probes[] = {
      own, other.own, {loopback_ip, own.port, false}, {loopback_ip, own.port, true}};
  const bool overlaps = std::ranges::any_of(
      probes, [&](const Address& probe) { return receives_at(probe) && other.receives_at(probe); });
  const auto both_have = [&](int name) {
    return options.is_on(SOL_SOCKET, name) && other.options.is_on(SOL_SOCKET, name);
  };
  return overlaps && !both_have(SO_REUSEPORT) && (other.listens || !both_have(SO_REUSEADDR));
}

void Socket::apply_options() const {
  if (!connection) return;
  static_cast<sim::Socket&>(*connection).set_tcp_options(options.tcp());
}

int Socket::take_error(const Descriptor& file) {
  int of_socketpair = 0;  // Closing the wire can leave an error there too.
  socklen_t size = sizeof of_socketpair;
  if (!wire) ::getsockopt(file.number(), SOL_SOCKET, SO_ERROR, &of_socketpair, &size);
  return std::exchange(error, 0);
}

bool Socket::deliver() {
  if (tls) arrived += tls->take_bytes_for_program();
  while (!arrived.empty()) {
    const ssize_t sent = ::send(wire.number(), arrived.data(), arrived.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno == EAGAIN) return false;
    arrived.erase(0, sent < 0 ? arrived.size() : static_cast<std::size_t>(sent));
  }
  return true;
}

std::string Socket::preview(std::string bytes) const {
  if (!tls) return bytes;
  int unread = 0;
  ::ioctl(wire.number(), FIONREAD, &unread);
  return tls->preview(static_cast<std::size_t>(unread), bytes);
}

}  // namespace lockstep::programs
