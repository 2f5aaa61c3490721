// The ioctls of netdevice(7). The kernel would answer them with the host's interfaces.
#include "programs/net/interfaces.hpp"

#include <linux/sockios.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>

#include "programs/kernel/kernel.hpp"

namespace lockstep::programs::calls {
namespace {

void put_ip(sockaddr& to, std::uint32_t ip) {
  const sockaddr_in address{AF_INET, 0, {htonl(ip)}, {}};
  std::memcpy(&to, &address, sizeof address);
}

Reply list_interfaces(const Thread& thread, const std::vector<Interface>& all) {
  auto list = thread.peek<ifconf>(thread.argument(2));
  const auto buffer = reinterpret_cast<std::uint64_t>(list.ifc_buf);
  std::size_t used = 0;
  for (const Interface& one : all) {
    if (buffer != 0 && used + sizeof(ifreq) > static_cast<std::size_t>(list.ifc_len)) break;
    ifreq entry{};
    one.name.copy(entry.ifr_name, IFNAMSIZ - 1);
    put_ip(entry.ifr_addr, one.ip);
    if (buffer != 0) thread.poke(buffer + used, entry);
    used += sizeof entry;
  }
  list.ifc_len = static_cast<int>(used);
  thread.poke(thread.argument(2), list);
  return {};
}

/// Returns an errno, or 0.
int describe_interface(int request, const Interface& one, ifreq& entry) {
  constexpr std::uint32_t netmask = 0xff000000;
  switch (request) {
    case SIOCGIFNAME: std::strncpy(entry.ifr_name, one.name.c_str(), IFNAMSIZ - 1); return 0;
    case SIOCGIFINDEX: entry.ifr_ifindex = one.index; return 0;
    case SIOCGIFFLAGS: entry.ifr_flags = static_cast<short>(one.flags()); return 0;
    case SIOCGIFMTU: entry.ifr_mtu = static_cast<int>(one.mtu()); return 0;
    case SIOCGIFADDR: put_ip(entry.ifr_addr, one.ip); return 0;
    case SIOCGIFNETMASK: put_ip(entry.ifr_netmask, netmask); return 0;
    case SIOCGIFBRDADDR: put_ip(entry.ifr_broadaddr, one.ip | ~netmask); return 0;
    case SIOCGIFTXQLEN: entry.ifr_qlen = 1000; return 0;
    case SIOCGIFHWADDR:
      entry.ifr_hwaddr = {one.hardware_type(), {}};
      one.hardware_address().copy(entry.ifr_hwaddr.sa_data, sizeof entry.ifr_hwaddr.sa_data);
      return 0;
    default: return EOPNOTSUPP;
  }
}

}  // namespace

Reply ioctl(Kernel& kernel, Thread& thread) {
  const int request = thread.integer(1);
  if (request < SIOCGIFNAME) return by_kernel;  // These concern the socket itself.
  const std::vector<Interface> all = interfaces_of(ip_of(kernel.env().id()));
  if (request == SIOCGIFCONF) return list_interfaces(thread, all);
  auto entry = thread.peek<ifreq>(thread.argument(2));
  const auto one = std::ranges::find_if(all, [&](const Interface& each) {
    if (request == SIOCGIFNAME) return each.index == entry.ifr_ifindex;
    return std::strncmp(each.name.c_str(), entry.ifr_name, IFNAMSIZ) == 0;
  });
  if (one == all.end()) return failed(ENODEV);
  const int error = describe_interface(request, *one, entry);
  if (error != 0) return kernel.refuse(thread, error);
  thread.poke(thread.argument(2), entry);
  return {};
}

}  // namespace lockstep::programs::calls
