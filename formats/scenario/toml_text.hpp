#pragma once
// Writes the values and tables of TOML. toml++ would sort the keys, and their order can matter.

#include <string>
#include <string_view>
#include <vector>

#include "formats/syntax/toml.hpp"

namespace lockstep::scenario_file {

/// A string of valid UTF-8, with quotes and escapes.
std::string toml_string(std::string_view text);
/// It has quotes only if it needs them.
std::string toml_key(std::string_view name);
/// "{ a = 1, b = 2 }".
std::string inline_table(const std::vector<std::string>& assignments);

/// The table in the order of its source. Unless `name` is empty, it becomes the table of that name.
std::string toml_text(const toml::table& table, const std::string& name);

}  // namespace lockstep::scenario_file
