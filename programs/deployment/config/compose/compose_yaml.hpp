#pragma once
// Turns the YAML of one Compose file into JSON, with its anchors, merge keys and variables
// resolved.

#include <nlohmann/json.hpp>
#include <string>

#include "programs/deployment/config/env_file.hpp"

namespace lockstep::deployment {

/// A value with the tag !reset or !override becomes an object with this as its only key.
constexpr const char* replacement_key = "!override";

/// Every scalar becomes a string or null.
FileResult<nlohmann::json> parse_compose_yaml(const std::string& text, VariableScope& scope);

}  // namespace lockstep::deployment
