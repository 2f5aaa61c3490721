#pragma once
// Reads the groups of nodes in lockstep.toml: [services], [app] and [nodes.NAME].

#include "programs/deployment/config/toml_fields.hpp"

namespace lockstep::deployment {

/// Fills in the services and programs. Throws BadValue.
void read_groups(const Fields& file, const DeploymentSource& source, Deployment& deployment);

/// A worker with its only service, which may be "none". Throws BadValue.
Deployment worker_deployment(const std::string& command, const std::string& service,
                             const std::string& directory);

}  // namespace lockstep::deployment
