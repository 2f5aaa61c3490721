#include "programs/net/interfaces.hpp"

#include <arpa/inet.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>

#include <cerrno>

#include "programs/net/address.hpp"
#include "programs/net/netlink.hpp"

namespace lockstep::programs {
namespace {

std::string attribute(std::uint16_t type, const std::string& value) {
  const rtattr head{static_cast<std::uint16_t>(sizeof(rtattr) + value.size()), type};
  std::string bytes = as_bytes(head) + value;
  bytes.resize((bytes.size() + RTA_ALIGNTO - 1) / RTA_ALIGNTO * RTA_ALIGNTO);
  return bytes;
}

std::string link_of(const Interface& one) {
  ifinfomsg link{};
  link.ifi_index = one.index;
  link.ifi_type = one.hardware_type();
  link.ifi_flags = one.flags();
  return as_bytes(link) + attribute(IFLA_IFNAME, one.name + '\0') +
         attribute(IFLA_MTU, as_bytes(one.mtu())) + attribute(IFLA_ADDRESS, one.hardware_address());
}

std::string address_of(const Interface& one) {
  ifaddrmsg address{};
  address.ifa_family = AF_INET;
  address.ifa_prefixlen = 8;  // of 127.0.0.0 and of 10.0.0.0
  address.ifa_flags = IFA_F_PERMANENT;
  address.ifa_scope = one.is_loopback() ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  address.ifa_index = static_cast<std::uint32_t>(one.index);
  const std::string ip = as_bytes(htonl(one.ip));
  return as_bytes(address) + attribute(IFA_ADDRESS, ip) + attribute(IFA_LOCAL, ip) +
         attribute(IFA_LABEL, one.name + '\0');
}

}  // namespace

bool Interface::is_loopback() const {
  return ip == loopback_ip;
}

unsigned Interface::flags() const {
  return IFF_UP | IFF_RUNNING | (is_loopback() ? IFF_LOOPBACK : IFF_BROADCAST);
}

std::uint16_t Interface::hardware_type() const {
  return is_loopback() ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
}

std::string Interface::hardware_address() const {
  const std::string locally_assigned{2, 0};
  return is_loopback() ? std::string(6, '\0') : locally_assigned + as_bytes(htonl(ip));
}

std::vector<Interface> interfaces_of(std::uint32_t ip) {
  return {{1, "lo", loopback_ip}, {2, "eth0", ip}};
}

std::vector<std::string> answer_netlink(const std::string& request, std::uint32_t port,
                                        std::uint32_t ip) {
  if (request.size() <= sizeof(nlmsghdr)) return {};
  const NetlinkRequest asked(request, port);
  const bool links = asked.type() == RTM_GETLINK;
  if (!asked.is_dump() || (!links && asked.type() != RTM_GETADDR)) return {asked.error(EOPNOTSUPP)};
  const char family = request[sizeof(nlmsghdr)];  // the first byte of every kind of request
  std::vector<std::string> answers;
  for (const Interface& one : interfaces_of(ip)) {
    if (links) {
      answers.push_back(asked.entry(RTM_NEWLINK, link_of(one)));
    } else if (family != AF_INET6) {
      answers.push_back(asked.entry(RTM_NEWADDR, address_of(one)));
    }
  }
  answers.push_back(asked.end_of_dump());
  return answers;
}

}  // namespace lockstep::programs
