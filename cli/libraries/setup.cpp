#include "cli/libraries/setup.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <set>

#include "cli/support/shipped_file.hpp"
#include "core/digest.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

Checked<fs::path> shipped_libraries() {
  fs::path directory = shipped_file("../data/libraries");
  if (!directory.empty()) return directory;
  return complain({.code = ExitCode::bad_file,
                   .what = "this installation lacks share/lockstep/libraries",
                   .advice = "reinstall Lockstep"});
}

fs::path library_cache() {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return fs::path(value == nullptr ? "" : value);
  };
  if (!variable("LOCKSTEP_CACHE").empty()) return variable("LOCKSTEP_CACHE");
  // Under root, a library's own server may run as a user who cannot enter root's home directory.
  if (::getuid() == 0) return "/var/cache/lockstep";
  if (!variable("XDG_CACHE_HOME").empty()) return variable("XDG_CACHE_HOME") / "lockstep";
  return variable("HOME") / ".cache/lockstep";
}

/// The copy is named after its contents, so an upgrade never uses old programs. It has the layout
/// of a checkout, which consul-lock.sh relies on.
fs::path copy_to_cache(const fs::path& shipped) {
  std::set<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(shipped)) {
    if (entry.is_regular_file()) files.insert(entry.path().lexically_relative(shipped));
  }
  Digest digest;
  for (const fs::path& file : files) {
    std::ifstream in(shipped / file, std::ios::binary);
    digest.fold(file.string());
    digest.fold(std::string(std::istreambuf_iterator<char>(in), {}));
  }
  fs::path copy = fs::absolute(library_cache()) /
                  fmt::format("libraries-{:08x}/data/libraries", digest.value() >> 32);
  if (fs::exists(copy)) return copy;
  const fs::path partial = fmt::format("{}.{}", copy.string(), ::getpid());
  for (const fs::path& file : files) {
    fs::create_directories((partial / file).parent_path());
    fs::copy_file(shipped / file, partial / file, fs::copy_options::overwrite_existing);
    fs::permissions(partial / file, fs::perms::owner_write, fs::perm_options::add);
  }
  std::error_code another_process_was_first;
  fs::rename(partial, copy, another_process_was_first);
  fs::remove_all(partial);
  return copy;
}

}  // namespace

Checked<std::string> default_library_directory() {
  for (const char* const local : {"libraries", "data/libraries"}) {
    std::error_code absent;
    if (!fs::is_directory(local, absent)) continue;
    // A project may have an unrelated directory of this name. The caller reports invalid programs.
    const auto found = deployment::load_libraries(local);
    if (!found || !found->empty()) return local;
  }
  const Checked<fs::path> shipped = shipped_libraries();
  if (!shipped) return complain(shipped.error());
  try {
    return copy_to_cache(*shipped).string();
  } catch (const fs::filesystem_error& error) {
    return complain({.code = ExitCode::bad_file,
                     .what = "cannot copy the test programs: " + error.code().message(),
                     .where = library_cache().string(),
                     .advice = "set LOCKSTEP_CACHE to a directory that you can write to"});
  }
}

std::vector<deployment::Library> list_shipped_libraries() {
  const Checked<fs::path> shipped = shipped_libraries();
  if (!shipped) return {};
  return deployment::load_libraries(shipped->string()).value_or(std::vector<deployment::Library>());
}

Checked<void> install_libraries(const std::vector<const deployment::Library*>& libraries) {
  if (libraries.empty()) return {};
  const Checked<fs::path> shipped = shipped_libraries();
  if (!shipped) return complain(shipped.error());
  std::string command = fmt::format("bash {} {}", shell_word((*shipped / "install.sh").string()),
                                    shell_word(libraries.front()->build_directory()));
  for (const deployment::Library* library : libraries) command += " " + shell_word(library->file);
  if (std::system((command + " >&2").c_str()) == 0) return {};
  return complain({.code = ExitCode::undecided,
                   .what = "not all libraries were installed",
                   .advice = "fix the problem above, and run this command again"});
}

}  // namespace lockstep
