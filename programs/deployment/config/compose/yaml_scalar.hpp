#pragma once
// Compose reads an unquoted YAML scalar as a typed value, and prints it again as Go does.

#include <string>

namespace lockstep::deployment {

/// The text that a container gets: "0022" becomes "18", "1.10" becomes "1.1", and "True" "true".
std::string text_of_plain_scalar(const std::string& scalar);

}  // namespace lockstep::deployment
