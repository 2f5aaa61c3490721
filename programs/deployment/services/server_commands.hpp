#pragma once
// Asks a Redis server which commands it has, with those of its modules.

#include <string>

#include "core/events.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// The reply to COMMAND, or null if the server gives none. The first call starts the server from
/// `data` in a simulation of its own, so the question changes no run. `service` must have a kind,
/// and live as long as the process.
const Datum& commands_of_server(const NodeGroup& service, const std::string& data);

}  // namespace lockstep::deployment
