#pragma once
// What programs read in JSON files, and must find in those of every later release.

#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::pages {

/// ".verdicts[].at_ns: number" for each field of `before` that `now` lacks, or has as another type.
std::vector<std::string> lost_fields(const std::string& before, const std::string& now);

/// The JSON files at any depth of a folder, by their paths in it.
std::vector<std::string> json_files(const std::filesystem::path& folder);

}  // namespace lockstep::pages
