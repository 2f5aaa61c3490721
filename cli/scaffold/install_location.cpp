#include "cli/scaffold/install_location.hpp"

#include <fmt/core.h>

#include <cstdlib>
#include <filesystem>

#include "formats/text/shell_word.hpp"

namespace lockstep {

namespace fs = std::filesystem;

std::vector<std::string> setup_commands(const std::string& program,
                                        const std::string& search_path) {
  std::vector<std::string> steps;
  fs::path folder = fs::path(program).parent_path();
  if (fs::exists(folder / "cmake_install.cmake")) {  // only a build tree has this file
    const fs::path prefix = folder / "prefix";
    steps.push_back(fmt::format("cmake --install {} --prefix {}", shell_word(folder.string()),
                                shell_word(prefix.string())));
    folder = prefix / "bin";
  }
  if ((":" + search_path + ":").find(":" + folder.string() + ":") == std::string::npos) {
    steps.push_back(fmt::format("export PATH={}:\"$PATH\"", shell_word(folder.string())));
  }
  return steps;
}

std::vector<std::string> setup_commands() {
  std::error_code failed;
  const char* search_path = std::getenv("PATH");
  return setup_commands(fs::read_symlink("/proc/self/exe", failed).string(),
                        search_path == nullptr ? "" : search_path);
}

}  // namespace lockstep
