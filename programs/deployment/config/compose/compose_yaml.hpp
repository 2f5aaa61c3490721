#pragma once
// Turns the YAML of one Compose file into JSON, with its anchors, merge keys and variables
// resolved.

#include <nlohmann/json.hpp>
#include <string>

#include "programs/deployment/config/env_file.hpp"

namespace lockstep::deployment {

/// A value with the tag !reset or !override becomes an object with this as its only key.
constexpr const char* replacement_key = "!override";

/// Returns an array of the documents that are not empty. Every scalar becomes a string or null.
/// With `only_key`, it has only the values of that top-level key.
FileResult<nlohmann::json> parse_compose_yaml(const std::string& text, VariableScope& scope,
                                              const char* only_key = nullptr);

}  // namespace lockstep::deployment
