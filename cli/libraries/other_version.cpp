#include "cli/libraries/other_version.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

bool is_version(const std::string& text) {
  return !text.empty() && std::ranges::all_of(text, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '+';
  });
}

/// Turns "redis-semaphore@5.8.0" into "redis-semaphore@5.5.0". The name itself may contain an @.
std::string with_version(const std::string& package, const std::string& version) {
  return package.substr(0, package.rfind('@') + 1) + version;
}

/// Copies the library's program and its support files to `folder`, and changes the version that the
/// program names. Returns the path of the copy.
std::string copy_with_version(const deployment::Library& library, const std::string& version,
                              const fs::path& folder) {
  const fs::path from = fs::path(library.file).parent_path();
  std::ostringstream program;
  program << std::ifstream(library.file, std::ios::binary).rdbuf();
  std::string text = program.str();
  const std::string& package = library.npm.front();
  text.replace(text.find(package), package.size(), with_version(package, version));
  std::error_code ignored;
  const auto overwrite = fs::copy_options::overwrite_existing | fs::copy_options::recursive;
  fs::create_directories(folder, ignored);
  fs::copy(from / "services", folder / "services", overwrite, ignored);
  fs::copy(from / "worker.mjs", folder, overwrite, ignored);
  std::string file = (folder / folder.filename()).string() + ".mjs";
  std::ofstream(file, std::ios::binary) << text;
  return file;
}

}  // namespace

Checked<deployment::Library> other_version(const deployment::Library& library,
                                           const std::string& version) {
  const std::string where = "--against " + version;
  if (library.npm.empty()) {
    return wrong_usage(library.name + " is not an npm package", where,
                       "--against works only with libraries from npm");
  }
  if (!is_version(version))
    return wrong_usage("invalid version", where, "use a version number such as 5.5.0");
  const fs::path folder =
      fs::path(library.build_directory()) / "against" / (library.name + "@" + version);
  const std::string file = copy_with_version(library, version, folder.lexically_normal());
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  Result<deployment::Library> other = deployment::parse_library(text.str(), file);
  if (!other) return complain({ExitCode::bad_file, other.error().text, file});
  if (installed(*other).missing.empty()) return std::move(*other);
  std::string command = fmt::format(
      "npm install --ignore-scripts --legacy-peer-deps --no-audit --no-fund --prefix {}",
      shell_word(fs::path(file).parent_path().string()));
  for (const std::string& package : other->npm) command += " " + shell_word(package);
  if (std::system((command + " >/dev/null 2>&1").c_str()) != 0) {
    return complain({ExitCode::bad_file,
                     "npm cannot install that version",
                     where,
                     {},
                     "to see why, run: " + command});
  }
  return std::move(*other);
}

}  // namespace lockstep
