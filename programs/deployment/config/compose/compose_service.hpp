#pragma once
// Reads one service of a merged Compose project.

#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>

#include "programs/deployment/config/compose/compose_project.hpp"
#include "programs/deployment/config/env_file.hpp"

namespace lockstep::deployment {

struct ComposeContext {
  const nlohmann::json& whole;
  std::string project;
  std::filesystem::path directory;
  std::function<Variables(const std::string& file, const VariableScope& scope)> read_env_file;
};

/// Throws BadValue, or json::exception if a value has the wrong type.
ComposeService read_compose_service(const std::string& name, const ComposeContext& context,
                                    const VariableScope& scope);

}  // namespace lockstep::deployment
