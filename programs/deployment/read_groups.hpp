#pragma once
// Reads the groups of nodes in lockstep.toml: [services], [app] and [nodes.NAME].

#include "programs/deployment/toml_fields.hpp"

namespace lockstep::deployment {

/// Fills in the services and programs. Throws BadValue.
void read_groups(const Fields& file, const DeploymentSource& source, Deployment& deployment);

}  // namespace lockstep::deployment
