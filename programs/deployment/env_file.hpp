#pragma once
// Reads .env files as Docker Compose and the dotenv libraries do.

#include <string_view>

#include "programs/deployment/deployment.hpp"

namespace lockstep::deployment {

/// Accepts `export`, comments, quotes that span lines, and ${NAME} or ${NAME:-default} for a
/// variable that the file has set earlier. `text` must be UTF-8.
FileResult<Variables> parse_env_file(std::string_view text);

/// Replaces each ${NAME} and ${NAME:-default}.
std::string expand_variables(std::string_view value, const Variables& known);

/// Adds the variables, and replaces those of the same name.
void set_variables(Variables& all, const Variables& added);

}  // namespace lockstep::deployment
