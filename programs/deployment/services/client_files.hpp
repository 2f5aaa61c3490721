#pragma once
// The files and variables that a named cluster gives to its clients, such as a kubeconfig.

#include "programs/deployment/config/deployment.hpp"
#include "programs/deployment/config/toml_fields.hpp"

namespace lockstep::deployment {

/// Reads `client_files` and `client_env` from the [cluster] section of a product's file.
void read_client_files(const toml::table& cluster, Deployment& deployment);

/// Gives them to all programs and jobs, whose own variables take precedence. Each node gets a
/// private copy of the files in its data directory, so their paths are the same on every machine.
void give_client_files(Deployment& deployment);

}  // namespace lockstep::deployment
