#pragma once
// Turns the services of a Compose project into the services, programs and jobs of a deployment.

#include "programs/deployment/config/compose/compose_project.hpp"
#include "programs/deployment/config/toml_fields.hpp"

namespace lockstep::deployment {

/// Names of Compose services whose role lockstep.toml decides.
struct ComposeRoles {
  Words services{};
  Words programs{};
  Words left_out{};
};

/// Adds each group after those that it depends on. Their images are not loaded. Throws BadValue.
void add_compose_groups(const ComposeProject& project, const ComposeRoles& roles,
                        const Place& place, Deployment& deployment);

/// Reads the key `compose`, and adds the groups. Throws BadValue.
void read_compose_key(const Fields& file, ComposeRoles roles, Deployment& deployment);

/// Lets the installed server of `kind` stand in for the image of a Compose service.
void use_installed_server(NodeGroup& service, const ServiceKind& kind, Words& omissions);

}  // namespace lockstep::deployment
