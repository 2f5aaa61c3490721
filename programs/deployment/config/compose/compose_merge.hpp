#pragma once
// Gives the keys of a Compose service their long syntax, and merges two services.
// https://docs.docker.com/reference/compose-file/merge/

#include <filesystem>
#include <nlohmann/json.hpp>

namespace lockstep::deployment {

/// Lists whose items have a name become objects, and paths become absolute. Throws json::exception
/// if a value has the wrong type.
void normalize_service(nlohmann::json& service, const std::filesystem::path& directory);

/// Both must be normalized.
void merge_compose(nlohmann::json& base, const nlohmann::json& later);

/// "data" gives a volume, and "./data:/data:ro" a bind mount: {"type", "source", "target"}.
nlohmann::json volume_in_long_syntax(const nlohmann::json& volume,
                                     const std::filesystem::path& directory);

}  // namespace lockstep::deployment
