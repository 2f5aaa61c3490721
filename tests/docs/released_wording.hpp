#pragma once
// The pages under tests/released/ never change, but the output that they quote may be reworded.

#include <string>
#include <vector>

namespace lockstep::pages {

/// Translates output that a release printed. Names and numbers stay, so they are still compared.
std::vector<std::string> in_current_wording(const std::vector<std::string>& lines);

/// The command that now prints what this command of a release printed.
std::string with_released_detail(const std::string& command);

}  // namespace lockstep::pages
