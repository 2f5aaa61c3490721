#pragma once
// Runs a tool such as skopeo on the host, outside any simulation.

#include <cstdint>
#include <string>
#include <vector>

#include "core/result.hpp"

namespace lockstep::programs {

/// Returns the standard output. The error has the code `unsupported` if the tool is not installed,
/// `invalid` if it was stopped because it had written more than `most_written` bytes, and `refused`
/// with its last message if it failed. With `output_file`, the output goes to that file instead.
/// An `assignment` of the form NAME=VALUE sets one of the tool's environment variables.
/// The tool ends when Lockstep does, even after SIGKILL.
Result<std::string> run_host_tool(const std::vector<std::string>& words, std::uint64_t most_written,
                                  const std::string& output_file = {},
                                  const std::string& assignment = {});

}  // namespace lockstep::programs
