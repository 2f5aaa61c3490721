#pragma once
// The network interfaces of a node, as programs ask for them: getifaddrs(3), Go's net.Interfaces.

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
  /// Six bytes. Libraries name lock holders after it, so each node has its own.
  std::string hardware_address() const;
  std::uint32_t mtu() const { return is_loopback() ? 65'536 : 1500; }
};

/// The interfaces of the node with the address `ip`.
std::vector<Interface> interfaces_of(std::uint32_t ip);

/// The datagrams that answer a request of rtnetlink(7). A node has `lo`, and `eth0` with `ip`;
/// their links and addresses can be listed, and all else is refused with EOPNOTSUPP. `port`: of who
/// asks, which netlink(7) calls nl_pid.
std::vector<std::string> answer_netlink(const std::string& request, std::uint32_t port,
                                        std::uint32_t ip);

}  // namespace lockstep::programs
