#pragma once
// Checks that JSON output keeps the fields that an earlier release wrote.

#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::pages {

/// Returns the fields of `before` that are missing from `now` or have another type there, each in
/// the form ".verdicts[].at_ns: number".
std::vector<std::string> missing_fields(const std::string& before, const std::string& now);

/// Returns the relative paths of all JSON files under a directory, sorted.
std::vector<std::string> json_files(const std::filesystem::path& directory);

}  // namespace lockstep::pages
