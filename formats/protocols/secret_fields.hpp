#pragma once
// Finds the values of columns and fields that have a secret's name, such as api_token. The secrets
// of a deployment's settings are found by programs/deployment/config/secrets.hpp.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/events.hpp"

namespace lockstep {

using NamedValues = std::vector<std::pair<std::string, std::string>>;

/// A number, such as a fencing token, is no secret, and neither is a time or a very short word.
bool is_secret_field(std::string_view name, std::string_view value);

/// Those in the request's values, and in the rows, hashes, JSON and forms of both directions.
NamedValues secret_fields_of(const Event& event);

/// Replaces each byte of these values with an x.
std::string without_values(std::string text, const NamedValues& secrets);

/// Hides the quoted values that a line of source code assigns to such names, and URLs' passwords.
std::string without_secret_literals(const std::string& line);

}  // namespace lockstep
