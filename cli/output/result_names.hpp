#pragma once
// The names of the files in an output directory, so that a conflict is found before a long run.

#include <string>

namespace lockstep {

/// Does any command write a file of this name into its output directory?
bool is_result_name(const std::string& name);

}  // namespace lockstep
