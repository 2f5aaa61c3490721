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

/// The shell command of a test such as ["CMD", "curl", "localhost"]; empty for ["NONE"].
std::string health_command(Words test);

/// `volume` has the long syntax.
programs::Mount mount_of_volume(const nlohmann::json& volume);

/// Throws BadValue, or json::exception if a value has the wrong type.
ComposeService read_compose_service(const std::string& name, const ComposeContext& context,
                                    const VariableScope& scope);

}  // namespace lockstep::deployment
