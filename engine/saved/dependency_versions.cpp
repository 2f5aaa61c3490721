#include "engine/saved/dependency_versions.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "engine/build.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "formats/text/checksum.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/server_version.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/workers/command.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t checksum_digits = 8;

fs::path find_in_path(const std::string& name, const std::string& directory) {
  if (name.find('/') != std::string::npos) return fs::path(directory) / name;
  const char* const path = std::getenv("PATH");
  std::istringstream entries(path == nullptr ? "" : path);
  std::error_code absent;
  for (std::string entry; std::getline(entries, entry, ':');) {
    if (fs::is_regular_file(fs::path(entry) / name, absent)) return fs::path(entry) / name;
  }
  return {};
}

/// Another program may not be run outside the simulation, so its checksum stands for its version.
void add_executable(const fs::path& file, Versions& versions) {
  std::error_code absent;
  const fs::path real = fs::canonical(file, absent);
  if (absent) return;
  versions[file.filename()] = fmt::format("{} (checksum {})", real.filename().string(),
                                          checksum_of_file(real).substr(0, checksum_digits));
}

void add_command(const deployment::NodeGroup& group, Versions& versions) {
  std::vector<std::string> words = workers::program_of(group.command, group.directory).argv;
  std::erase_if(words, [](const std::string& word) {
    return word == "env" || word == "exec" || word.find('=') != std::string::npos;
  });
  if (words.empty()) return;
  const fs::path file = find_in_path(words.front(), group.directory);
  const bool is_in_checkout =
      words.front().find('/') != std::string::npos && words.front()[0] != '/';
  if (!is_in_checkout) add_executable(file, versions);
  std::string line(256, '\0');
  std::ifstream(file).getline(line.data(), std::ssize(line));
  if (!line.starts_with("#!")) return;
  words = split_command(line.substr(2, line.find('\0') - 2));
  if (words.size() > 1 && words.front().ends_with("/env")) words.erase(words.begin());
  if (!words.empty()) add_executable(find_in_path(words.front(), {}), versions);
}

}  // namespace

Versions dependency_versions(const Scenario& scenario) {
  Versions versions{{"lockstep", build_version()}};
  if (!uses_real_programs(scenario)) return versions;
  const auto loaded = deployment::deployment_of(scenario);
  if (!loaded) return versions;
  for (const auto* groups : {&(*loaded)->services, &(*loaded)->programs}) {
    for (const deployment::NodeGroup& group : *groups) {
      if (group.image) {
        versions["the image of " + group.name] = group.image->loaded.digest;
      } else if (group.kind == nullptr) {
        add_command(group, versions);
      } else if (!group.kind->programs.empty()) {
        const std::string& name = group.kind->programs.front();
        const std::string program = deployment::find_service_program(*group.kind, name);
        if (group.kind->protocol.empty()) {
          add_executable(program, versions);
        } else {
          versions[name] = deployment::server_version(program);
        }
      }
    }
  }
  return versions;
}

std::string changed_versions(const Versions& before, const Versions& now) {
  std::vector<std::string> changes;
  for (const auto& [name, version] : before) {
    const auto today = now.find(name);
    if (today != now.end() && today->second != version)
      changes.push_back(fmt::format("{} was {} and is {}", name, version, today->second));
  }
  return fmt::format("{}", fmt::join(changes, "; "));
}

}  // namespace lockstep
