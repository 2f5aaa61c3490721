#pragma once
// Where the playground stands, which is a page and no part of the command.

#include <filesystem>
#include <string>

namespace lockstep {

/// Beside the command of that path, as it was installed or built. Empty: it was not built with it.
std::filesystem::path playground_page(const std::filesystem::path& program);
/// Beside the command that runs.
std::filesystem::path playground_page();
std::string content_of(const std::filesystem::path& page);

}  // namespace lockstep
