#pragma once
// Converts a lockstep.json, the list of checks that earlier versions ran, to commands.

#include <filesystem>
#include <string>
#include <vector>

#include "cli/support/complaint.hpp"

namespace lockstep {

constexpr const char* old_checks_file = "lockstep.json";
constexpr const char* checks_script_file = "lockstep-checks.sh";

struct ConvertedChecks {
  std::string script{};   // runs each check, in the directory of the file
  std::string project{};  // a lockstep.toml for one of the checks
  /// Everything that was not carried over, or that works differently.
  std::vector<std::string> notes{};
};

/// `plugins` are loaded. Their paths are relative to the current directory.
Checked<ConvertedChecks> convert_checks(const std::filesystem::path& file,
                                        const std::vector<std::string>& plugins);

}  // namespace lockstep
