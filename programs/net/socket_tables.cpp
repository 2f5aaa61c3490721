#include "programs/net/socket_tables.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <span>

#include "programs/net/netlink.hpp"
#include "programs/net/network.hpp"
#include "sim/channel.hpp"

namespace lockstep::programs {
namespace {

/// Linux also uses TCP's states for UDP.
std::uint8_t tcp_state_of(const Socket& socket) {
  if (socket.datagrams) return socket.peer.port != 0 ? TCP_ESTABLISHED : TCP_CLOSE;
  if (socket.listens) return TCP_LISTEN;
  if (!socket.connection) return TCP_SYN_SENT;
  return static_cast<sim::Socket&>(*socket.connection).ended() ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
}

std::vector<const Socket*> listed_sockets(const Network& network, int family, bool datagrams) {
  std::vector<const Socket*> listed;
  for (const auto& socket : network.sockets()) {
    const bool is_dialing = socket->peer.port != 0 && !socket->settled;
    const bool is_active =
        datagrams ? socket->own.port != 0 : socket->listens || socket->connection || is_dialing;
    const bool fits = socket->family == family && socket->datagrams == datagrams;
    if (fits && is_active && !socket->is_closed) listed.push_back(socket.get());
  }
  return listed;
}

/// The address in network byte order. IPv4 uses the first word only.
std::array<std::uint32_t, 4> words_of_address(const Address& address, int family) {
  if (family == AF_INET) return {htonl(address.ip)};
  if (address.ip == any_ip) return {};
  if (address.is_ipv6) return {0, 0, 0, htonl(1)};
  return {0, 0, htonl(0xffff), htonl(address.ip)};
}

std::string hex_address(const Address& address, int family) {
  const std::array<std::uint32_t, 4> words = words_of_address(address, family);
  const std::span used(words.data(), family == AF_INET ? 1 : words.size());
  return fmt::format("{:08X}:{:04X}", fmt::join(used, ""), address.port);
}

inet_diag_msg diag_entry(const Socket& socket) {
  inet_diag_msg entry{};
  entry.idiag_family = static_cast<std::uint8_t>(socket.family);
  entry.idiag_state = tcp_state_of(socket);
  entry.id.idiag_sport = htons(socket.own.port);
  entry.id.idiag_dport = htons(socket.peer.port);
  std::ranges::copy(words_of_address(socket.own, socket.family), entry.id.idiag_src);
  std::ranges::copy(words_of_address(socket.peer, socket.family), entry.id.idiag_dst);
  entry.idiag_rqueue = static_cast<std::uint32_t>(socket.backlog.size());
  entry.idiag_wqueue = static_cast<std::uint32_t>(socket.max_backlog);
  entry.idiag_uid = ::getuid();
  entry.idiag_inode = static_cast<std::uint32_t>(socket.inode);
  return entry;
}

}  // namespace

std::optional<std::string> proc_net_file(Network& network, const std::string& name) {
  if (name != "tcp" && name != "tcp6" && name != "udp" && name != "udp6") return std::nullopt;
  network.flush();
  const int family = name.ends_with('6') ? AF_INET6 : AF_INET;
  std::string text =
      "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  "
      "timeout inode\n";
  int slot = 0;
  for (const Socket* socket : listed_sockets(network, family, name.starts_with("udp"))) {
    text += fmt::format(
        "{:4}: {} {} {:02X} 00000000:{:08X} 00:00000000 00000000 {:5}        0 {} 1 "
        "0000000000000000 100 0 0 10 0\n",
        slot++, hex_address(socket->own, family), hex_address(socket->peer, family),
        tcp_state_of(*socket), socket->backlog.size(), ::getuid(), socket->inode);
  }
  return text;
}

/// Ignores the filter that a request can carry. ss applies it to the answers as well.
std::vector<std::string> answer_sock_diag(const Network& network, const std::string& request,
                                          std::uint32_t port) {
  if (request.size() <= sizeof(nlmsghdr)) return {};
  const NetlinkRequest asked(request, port);
  inet_diag_req_v2 wanted{};
  request.copy(reinterpret_cast<char*>(&wanted), sizeof wanted, sizeof(nlmsghdr));
  const bool is_inet = wanted.sdiag_family == AF_INET || wanted.sdiag_family == AF_INET6;
  const bool is_udp = wanted.sdiag_protocol == IPPROTO_UDP;
  const bool is_known = is_inet && (is_udp || wanted.sdiag_protocol == IPPROTO_TCP);
  // ENOENT is what a kernel without the module answers. ss then reads /proc/net.
  if (asked.type() != SOCK_DIAG_BY_FAMILY || !asked.is_dump() || !is_known) {
    return {asked.error(ENOENT)};
  }
  std::vector<std::string> answers;
  for (const Socket* socket : listed_sockets(network, wanted.sdiag_family, is_udp)) {
    if ((wanted.idiag_states & 1u << tcp_state_of(*socket)) == 0) continue;
    answers.push_back(asked.entry(SOCK_DIAG_BY_FAMILY, as_bytes(diag_entry(*socket))));
  }
  answers.push_back(asked.end_of_dump());
  return answers;
}

}  // namespace lockstep::programs
