#pragma once
// Applies the table [holds] to what an application logs.

#include <string>
#include <vector>

#include "formats/protocols/worker_protocol.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// The patterns of readers are tried first.
std::vector<protocols::ProtocolMessage> messages_in_log_line(const Deployment& deployment,
                                                             const std::string& line);

/// The longest name that matches decides. Returns zero if the lock is no semaphore.
std::int64_t configured_permits(const Deployment& deployment, const std::string& lock);

}  // namespace lockstep::deployment
