#pragma once
// Sets up each service so that the application's connection settings work as they are.

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Fills in what the services' Access leaves open: from the programs' variables and commands, then
/// from the service's own variables, and then from the defaults of its kind. Throws BadValue.
void complete_access(Deployment& deployment);

}  // namespace lockstep::deployment
