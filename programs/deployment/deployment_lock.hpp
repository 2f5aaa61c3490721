#pragma once
// Registers the lock and the workload "deployment", and connects a scenario with its Deployment.

#include <string>

#include "core/scenario.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

constexpr const char* default_deployment_file = "lockstep.toml";

/// Registers them. Call it before any scenario is read.
void add_deployment_lock();

DeploymentSource source_of(const Scenario& scenario);
/// Replaces the secrets of real programs, so that the scenario can be printed and saved.
void hide_secrets(Scenario& scenario);
/// What a scenario of real programs runs.
FileResult<std::shared_ptr<const Deployment>> deployment_of(const Scenario& scenario);

/// A scenario without faults. `name` is what reports call it.
Scenario scenario_of(const DeploymentSource& source, const std::string& name);
/// Likewise, with the deployment's clients, duration and start date.
Scenario scenario_of(const Deployment& deployment, const DeploymentSource& source,
                     const std::string& name);

}  // namespace lockstep::deployment
