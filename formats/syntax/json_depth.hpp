#pragma once
// nlohmann::json parses any depth, but it overflows the stack when it copies or prints the result.

#include <string>
#include <string_view>

namespace lockstep {

/// Returns `text` with spaces in place of the content of arrays and objects that are nested more
/// than 1000 levels deep. All offsets stay the same.
std::string without_deep_json(std::string_view text);

}  // namespace lockstep
