#pragma once
// Lists the sockets of a node for tools such as ss, netstat and lsof.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::programs {

class Network;

/// The content of /proc/net/`name` for tcp, tcp6, udp and udp6; none for other names.
std::optional<std::string> proc_net_file(Network& network, const std::string& name);

/// The datagrams that answer a sock_diag(7) request from the netlink port `port`.
std::vector<std::string> answer_sock_diag(const Network& network, const std::string& request,
                                          std::uint32_t port);

}  // namespace lockstep::programs
