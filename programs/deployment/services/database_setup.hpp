#pragma once
// The commands that create a service's users and databases, and run its `init` files.

#include <string>
#include <vector>

#include "programs/deployment/config/deployment.hpp"
#include "programs/program.hpp"

namespace lockstep::deployment {

struct PreparationStep {
  std::string title;
  programs::Program program;
  bool may_fail = false;  // It creates something that may exist already.
};

/// `service` must have a kind.
std::vector<PreparationStep> database_steps(const NodeGroup& service, const std::string& node);

}  // namespace lockstep::deployment
