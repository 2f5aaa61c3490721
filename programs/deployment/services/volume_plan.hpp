#pragma once
// Decides what each volume and bind mount becomes: prepared data, a private copy or a shared one.

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Replaces the mounts of each group, whose image must be loaded. Throws BadValue.
void plan_volumes(Deployment& deployment);

}  // namespace lockstep::deployment
