#pragma once
// Tells whether a project has changed since a finding was saved. A checkout on another machine has
// other build products, logs and tools beside the same sources, so these do not count.

#include <filesystem>
#include <map>
#include <string>

namespace lockstep {

/// Checksums by relative path. Below the top, the files of one directory and one extension share an
/// entry, such as all SQL files in migrations. That keeps the list short, and shows a new
/// migration.
using ProjectFiles = std::map<std::string, std::string>;

ProjectFiles files_of_project(const std::filesystem::path& directory);

/// An entry that only one side has is no change, because it may be a file that git ignores.
bool has_changed(const ProjectFiles& before, const ProjectFiles& now);

}  // namespace lockstep
