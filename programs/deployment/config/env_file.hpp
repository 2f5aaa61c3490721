#pragma once
// Reads .env files, and expands variables, as Docker Compose does.
// https://docs.docker.com/reference/compose-file/interpolation/

#include <string_view>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

struct VariableScope {
  Variables known{};
  /// The dotenv libraries leave `$$` and an unknown `$NAME` as they are, and Compose does not.
  bool is_compose = false;
  Words unset{};        // the variables that were used without a value or a default
  bool is_raw = false;  // An env file's values have no quotes, comments or references.
};

/// Accepts `export`, comments, quotes that span lines, and references to variables of the scope or
/// of earlier lines. `text` must be UTF-8.
FileResult<Variables> parse_env_file(std::string_view text, VariableScope scope = {});

/// Replaces $NAME, ${NAME}, and ${NAME-word} with the operators -, :-, +, :+, ? and :?.
Result<std::string> expand_variables(std::string_view value, VariableScope& scope);

/// Adds the variables, and replaces those of the same name.
void set_variables(Variables& all, const Variables& added);

}  // namespace lockstep::deployment
