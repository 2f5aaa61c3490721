#pragma once
// The lock and workload "deployment", whose settings contain the text of a lockstep.toml. So a
// saved scenario replays although the file has changed since.

#include <string_view>

#include "core/program_settings.hpp"
#include "core/scenario.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

constexpr std::string_view deployment_lock = deployment_lock_name;
constexpr const char* default_deployment_file = "lockstep.toml";

/// Registers them. Call it before any scenario is read.
void add_deployment_lock();

/// Settings that are missing count as empty.
DeploymentSource source_of(const Settings& settings);
/// Replaces the secrets in the settings of real programs, so that they can be printed and saved.
void hide_secrets(Settings& settings);
/// What the settings of the lock "deployment" or of a worker's lock describe.
FileResult<std::shared_ptr<const Deployment>> deployment_of(const Settings& settings);

/// A scenario without faults. `name` is what reports call it.
Scenario scenario_of(const DeploymentSource& source, const std::string& name);
/// Likewise, with the deployment's clients, duration and start date.
Scenario scenario_of(const Deployment& deployment, const DeploymentSource& source,
                     const std::string& name);

}  // namespace lockstep::deployment
