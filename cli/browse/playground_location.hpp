#pragma once
// Finds the playground, which is an HTML file outside the executable.

#include <filesystem>
#include <string>

namespace lockstep {

/// Looks next to `program`, in its install prefix or build tree. Empty if the playground was not
/// built.
std::filesystem::path playground_page(const std::filesystem::path& program);
/// Looks next to the running executable.
std::filesystem::path playground_page();
std::string read_page(const std::filesystem::path& page);

}  // namespace lockstep
