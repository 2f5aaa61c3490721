#pragma once
// Finds the values that may be secrets. A scenario has {hidden:NAME} in their place, so no file or
// report that is made from it contains them.

#include <string>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Whether a variable, a header or a field with this name may be a secret.
bool may_be_secret(std::string_view name);

/// Hides the passwords in URLs, and the values of assignments and options with such names.
std::string without_secrets(const std::string& command);

/// This process remembers the values, for with_secrets.
DeploymentSource without_secrets(const DeploymentSource& source);
/// Takes each hidden value from this process, from today's file, or from the environment variable
/// of its name. Without any of these, it gets a made-up value.
DeploymentSource with_secrets(const DeploymentSource& source);

/// The secrets in the deployment's variables, commands and requests, and among its `secrets`.
Variables secrets_in(const Deployment& deployment);

}  // namespace lockstep::deployment
