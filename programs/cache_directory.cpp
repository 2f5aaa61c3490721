#include "programs/cache_directory.hpp"

#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <vector>

namespace lockstep::programs {

namespace fs = std::filesystem;

fs::path cache_directory(std::string_view name) {
  std::vector<fs::path> candidates;
  for (const auto& [variable, below] :
       {std::pair("LOCKSTEP_CACHE", "."), std::pair("XDG_CACHE_HOME", "lockstep"),
        std::pair("HOME", ".cache/lockstep")}) {
    const char* const value = std::getenv(variable);
    if (value != nullptr && *value != '\0') candidates.push_back(fs::absolute(value) / below);
  }
  candidates.push_back(fs::temp_directory_path() / fmt::format("lockstep-cache-{}", ::getuid()));
  for (const fs::path& candidate : candidates) {
    std::error_code error;
    fs::create_directories(candidate, error);
    struct stat status{};
    const bool is_own = ::stat(candidate.c_str(), &status) == 0 && status.st_uid == ::getuid();
    const fs::path directory = candidate / name;
    if (!is_own || (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)) continue;
    if (::access(directory.c_str(), W_OK) == 0) return fs::canonical(directory);
  }
  throw fs::filesystem_error("set LOCKSTEP_CACHE to a directory that you own",
                             std::make_error_code(std::errc::permission_denied));
}

}  // namespace lockstep::programs
