#pragma once
// The IP addresses of nodes, and their conversion from and to a program's sockaddr.

#include <cstdint>
#include <optional>
#include <string>

#include "core/note.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// An IPv4 address and port. The only IPv6 addresses are ::, ::1 and IPv4-mapped ones. A netlink
/// address has only a port, and port 0 is the kernel.
struct Address {
  std::uint32_t ip = 0;
  std::uint16_t port = 0;
  bool is_ipv6 = false;  // :: or ::1, which `ip` represents by its IPv4 counterpart
  bool operator==(const Address&) const = default;
};

constexpr std::uint32_t any_ip = 0;
constexpr std::uint32_t loopback_ip = 0x7f000001;

constexpr bool is_loopback(std::uint32_t ip) {
  return ip >> 24 == 127;
}

/// 10.0.0.1 for the first node of a World, and so on.
constexpr std::uint32_t ip_of(NodeId node) {
  return 0x0a000001 + index_of(node);
}
/// Formats an address as in "10.0.0.1".
std::string format_ip(std::uint32_t ip);

/// Reads a sockaddr from the program. Returns nullopt for an unsupported family or IPv6 address.
std::optional<Address> read_address(const Thread& thread, std::uint64_t at);
/// Writes a sockaddr as getsockname does: `size_at` holds the buffer's size and gets the full size.
void write_address(const Thread& thread, std::uint64_t at, std::uint64_t size_at,
                   const Address& address, int family);

}  // namespace lockstep::programs
