#pragma once
// Gives the JSON output of every command the fields `verb` and `status`.

#include <string>

#include "cli/support/complaint.hpp"

namespace lockstep {

/// Adds the fields that `output` lacks. The status then follows from the exit code. Output that is
/// no indented JSON object stays as it is.
std::string with_envelope(std::string output, const std::string& verb, ExitCode code);

/// The output of a command that could not do its work.
std::string error_json(const std::string& verb, const Complaint& complaint);

}  // namespace lockstep
