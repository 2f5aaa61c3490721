#pragma once
// Which installed server a service runs.

#include <string>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// "7.0.15", or "unknown". The servers whose protocols Lockstep reads all have --version.
std::string server_version(const std::string& program);

/// "db runs mariadbd 10.11.6 from /usr/sbin, which stands in for mysql". Empty unless the service
/// is an installed data store.
std::string describe_server(const NodeGroup& service);

}  // namespace lockstep::deployment
