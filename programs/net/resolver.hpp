#pragma once
// Name resolution for programs. Most read /etc/hosts. Go, and Node.js through c-ares, send DNS
// queries.

#include <string>
#include <vector>

#include "programs/program.hpp"

namespace lockstep::programs {

/// The content of /etc/hosts.
std::string hosts_file(const std::vector<Host>& hosts);

/// Answers a DNS query (RFC 1035). Returns an empty string if it is malformed. Only the names of
/// nodes exist, and only localhost has an IPv6 address.
std::string answer_dns(const std::string& query, const std::vector<Host>& hosts);

}  // namespace lockstep::programs
