#pragma once
// Builds the replies to netlink requests (netlink(7)).

#include <linux/netlink.h>

#include <cstdint>
#include <cstring>
#include <string>

namespace lockstep::programs {

template <class Plain>
std::string as_bytes(const Plain& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

class NetlinkRequest {
 public:
  /// `port` is the sender's nl_pid. Needs more bytes than a header.
  NetlinkRequest(const std::string& bytes, std::uint32_t port) : port_(port) {
    std::memcpy(&header_, bytes.data(), sizeof header_);
  }

  std::uint16_t type() const { return header_.nlmsg_type; }
  bool is_dump() const { return (header_.nlmsg_flags & NLM_F_DUMP) != 0; }

  /// One entry of a dump.
  std::string entry(std::uint16_t type, const std::string& body) const {
    return message(type, NLM_F_MULTI, body);
  }
  std::string end_of_dump() const { return entry(NLMSG_DONE, as_bytes(0)); }
  std::string error(int number) const {
    return message(NLMSG_ERROR, NLM_F_CAPPED, as_bytes(nlmsgerr{-number, header_}));
  }

 private:
  std::string message(std::uint16_t type, std::uint16_t flags, const std::string& body) const {
    const auto size = static_cast<std::uint32_t>(sizeof(nlmsghdr) + body.size());
    return as_bytes(nlmsghdr{size, type, flags, header_.nlmsg_seq, port_}) + body;
  }

  nlmsghdr header_{};
  std::uint32_t port_;
};

}  // namespace lockstep::programs
