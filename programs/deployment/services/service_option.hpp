#pragma once
// Turns a value of --service into a group of nodes. The functions throw BadValue.

#include <cstdint>
#include <string>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

constexpr std::int64_t most_replicas = 99;

/// Refuses a kind that is unknown or not installed.
const ServiceKind* kind_named(const std::string& name, const Place& place);
std::int64_t cluster_size(const std::string& text, std::int64_t fewest, const Place& place);

/// "postgres", "redis:5", the command of a server, or "3x" and such a name or command.
NodeGroup service_of_option(const std::string& text, const std::string& directory);
/// The only service of a worker: a name or a command. Here, "redis" and "redis:5" are simulated.
NodeGroup service_of_worker(const std::string& text);

}  // namespace lockstep::deployment
