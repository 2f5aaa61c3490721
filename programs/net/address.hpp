#pragma once
// Internet addresses of nodes, and how programs write them.

#include <cstdint>
#include <optional>
#include <string>

#include "core/note.hpp"
#include "programs/kernel/thread.hpp"

namespace lockstep::programs {

/// Of IPv4; of IPv6 there are ::, ::1 and those that stand for one of IPv4. One of netlink is a
/// port alone, and 0 is the kernel's.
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
/// "10.0.0.1".
std::string dotted(std::uint32_t ip);

/// Nothing when it is of another family, or no address that a node has.
std::optional<Address> read_address(const Thread& thread, std::uint64_t at);
/// As getsockname and others do: `size_at` holds the room that there is, and gets the true length.
void write_address(const Thread& thread, std::uint64_t at, std::uint64_t size_at,
                   const Address& address, int family);

}  // namespace lockstep::programs
