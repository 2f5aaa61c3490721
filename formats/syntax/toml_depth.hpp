#pragma once
// toml++ limits nested arrays and inline tables, but it overflows the stack on a long dotted key.

#include <string_view>

#include "formats/text/file_error.hpp"

namespace lockstep {

/// Refuses a key or table name with more than 64 parts. Call it before toml::parse.
FileResult<void> check_toml_key_depth(std::string_view text);

}  // namespace lockstep
