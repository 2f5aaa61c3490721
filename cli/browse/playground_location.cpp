#include "cli/browse/playground_location.hpp"

#include <fstream>
#include <sstream>

namespace lockstep {

namespace fs = std::filesystem;

fs::path playground_page(const fs::path& program) {
  std::error_code absent;
  const fs::path beside = program.parent_path().parent_path();
  for (const fs::path& page :
       {beside / "share/lockstep/playground.html", beside / "playground/playground.html"}) {
    if (fs::is_regular_file(page, absent)) return page;
  }
  return {};
}

fs::path playground_page() {
  std::error_code failed;
  return playground_page(fs::read_symlink("/proc/self/exe", failed));
}

std::string content_of(const fs::path& page) {
  std::stringstream content;
  content << std::ifstream(page, std::ios::binary).rdbuf();
  return content.str();
}

}  // namespace lockstep
