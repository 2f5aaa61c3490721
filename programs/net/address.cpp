#include "programs/net/address.hpp"

#include <arpa/inet.h>
#include <linux/netlink.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>

namespace lockstep::programs {

std::string format_ip(std::uint32_t ip) {
  std::string text;
  for (int shift = 24; shift >= 0; shift -= 8) {
    text += std::to_string(ip >> shift & 255) + (shift != 0 ? "." : "");
  }
  return text;
}

std::optional<Address> read_address(const Thread& thread, std::uint64_t at) {
  const auto four = thread.peek<sockaddr_in>(at);
  if (four.sin_family == AF_INET) return Address{ntohl(four.sin_addr.s_addr), ntohs(four.sin_port)};
  if (four.sin_family == AF_NETLINK) return Address{};
  if (four.sin_family != AF_INET6) return std::nullopt;
  const auto six = thread.peek<sockaddr_in6>(at);
  const std::uint16_t port = ntohs(six.sin6_port);
  if (IN6_IS_ADDR_UNSPECIFIED(&six.sin6_addr)) return Address{any_ip, port, true};
  if (IN6_IS_ADDR_LOOPBACK(&six.sin6_addr)) return Address{loopback_ip, port, true};
  if (!IN6_IS_ADDR_V4MAPPED(&six.sin6_addr)) return std::nullopt;
  std::uint32_t ip = 0;
  std::memcpy(&ip, &six.sin6_addr.s6_addr[12], sizeof ip);
  return Address{ntohl(ip), port};
}

void write_address(const Thread& thread, std::uint64_t at, std::uint64_t size_at,
                   const Address& address, int family) {
  if (at == 0 || size_at == 0) return;
  const auto write_out = [&](const auto& out) {
    const std::uint32_t size = sizeof out;
    thread.write(at, &out, std::min(thread.peek<std::uint32_t>(size_at), size));
    thread.poke(size_at, size);
  };
  if (family == AF_NETLINK) return write_out(sockaddr_nl{AF_NETLINK, 0, address.port, 0});
  sockaddr_in6 out6{};
  sockaddr_in out4{};
  out4.sin_family = AF_INET;
  out4.sin_port = htons(address.port);
  out4.sin_addr.s_addr = htonl(address.ip);
  if (family == AF_INET) return write_out(out4);
  out6.sin6_family = AF_INET6;
  out6.sin6_port = htons(address.port);
  if (address.is_ipv6 && address.ip == loopback_ip) {
    out6.sin6_addr = in6addr_loopback;
  } else if (address.ip != any_ip) {
    out6.sin6_addr.s6_addr[10] = out6.sin6_addr.s6_addr[11] = 0xff;
    std::memcpy(&out6.sin6_addr.s6_addr[12], &out4.sin_addr, sizeof out4.sin_addr);
  }
  write_out(out6);
}

}  // namespace lockstep::programs
