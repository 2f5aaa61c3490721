#include "cli/browse/playground_location.hpp"

#include <fstream>
#include <sstream>

namespace lockstep {

namespace fs = std::filesystem;

fs::path playground_page(const fs::path& program) {
  std::error_code error;
  const fs::path prefix = program.parent_path().parent_path();
  for (const fs::path& page :
       {prefix / "share/lockstep/playground.html", prefix / "playground/playground.html"}) {
    if (fs::is_regular_file(page, error)) return page;
  }
  return {};
}

fs::path playground_page() {
  std::error_code error;
  return playground_page(fs::read_symlink("/proc/self/exe", error));
}

std::string read_page(const fs::path& page) {
  std::stringstream content;
  content << std::ifstream(page, std::ios::binary).rdbuf();
  return content.str();
}

}  // namespace lockstep
