#pragma once
// A node's network interfaces, as getifaddrs(3) and Go's net.Interfaces list them.

#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::programs {

struct Interface {
  int index;
  std::string name;
  std::uint32_t ip;

  bool is_loopback() const;
  unsigned flags() const;
  std::uint16_t hardware_type() const;
  /// The 6-byte MAC address. It differs between nodes, because libraries use it in owner IDs.
  std::string hardware_address() const;
  std::uint32_t mtu() const { return is_loopback() ? 65'536 : 1500; }
};

/// The interfaces of the node with the address `ip`.
std::vector<Interface> interfaces_of(std::uint32_t ip);

/// The datagrams that answer an rtnetlink(7) request. A node has `lo`, and `eth0` with `ip`. Their
/// links and addresses can be listed, and other requests fail with EOPNOTSUPP. `port` is the
/// sender's nl_pid (netlink(7)).
std::vector<std::string> answer_netlink(const std::string& request, std::uint32_t port,
                                        std::uint32_t ip);

}  // namespace lockstep::programs
