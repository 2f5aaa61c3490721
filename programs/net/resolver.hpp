#pragma once
// How programs find the other nodes by name: /etc/hosts for most, and a resolver that answers DNS
// for those that ask one themselves (Go, and Node.js through c-ares).

#include <string>
#include <vector>

#include "programs/program.hpp"

namespace lockstep::programs {

/// The content of /etc/hosts.
std::string hosts_file(const std::vector<Host>& hosts);

/// The answer to a query as RFC 1035 has it; empty when it is none. Names that no node has do not
/// exist, and of IPv6 there is only localhost.
std::string answer_dns(const std::string& query, const std::vector<Host>& hosts);

}  // namespace lockstep::programs
