#include "programs/deployment/services/client_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <filesystem>
#include <fstream>

#include "core/digest.hpp"
#include "programs/cache_directory.hpp"
#include "programs/deployment/services/preparation.hpp"
#include "programs/deployment/text.hpp"
#include "programs/descriptor.hpp"
#include "programs/program.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

void append_texts(const toml::table* table, Variables& to) {
  if (table == nullptr) return;
  for (const auto& [name, text] : *table) to.emplace_back(name.str(), text.value_or(""));
}

/// A directory in the cache that has exactly these files.
std::string directory_with(const Variables& files) {
  Digest digest;
  for (const auto& [name, text] : files) digest.fold(fmt::format("{}\n{}", name, text));
  const fs::path cache = programs::cache_directory("client-files");
  const fs::path directory = cache / fmt::format("{:016x}", digest.value());
  const programs::Descriptor lock(::open(cache.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  ::flock(lock.number(), LOCK_EX);
  if (fs::exists(directory)) return directory;
  const fs::path scratch = cache / "scratch";
  fs::remove_all(scratch);
  fs::create_directories(scratch / "written");
  // The user's umask must not hide them from a program that runs as another user.
  fs::permissions(scratch / "written", fs::perms{0755});
  for (const auto& [name, text] : files) {
    const fs::path path = scratch / "written" / name;
    if (!(std::ofstream(path) << text << std::flush)) {
      throw fs::filesystem_error("cannot write", path, std::make_error_code(std::errc::io_error));
    }
    fs::permissions(path, fs::perms{0644});
  }
  copy_for_server(scratch / "written", scratch / "ready");
  fs::rename(scratch / "ready", directory);
  fs::remove_all(scratch);
  return directory;
}

}  // namespace

void read_client_files(const toml::table& cluster, Deployment& deployment) {
  append_texts(cluster["client_files"].as_table(), deployment.client_files);
  append_texts(cluster["client_env"].as_table(), deployment.client_environment);
}

void give_client_files(Deployment& deployment) {
  std::string directory;
  try {
    if (!deployment.client_files.empty()) directory = directory_with(deployment.client_files);
  } catch (const fs::filesystem_error& error) {
    refuse(whole_file, fmt::format("the clients' files cannot be cached: {}", error.what()));
  }
  Variables variables = deployment.client_environment;
  for (auto& [name, value] : variables) value = fill_in(value, {{"data", programs::data_dir}});
  for (auto* groups : {&deployment.programs, &deployment.jobs}) {
    for (NodeGroup& group : *groups) {
      group.client_data = directory;
      group.environment.insert(group.environment.begin(), variables.begin(), variables.end());
    }
  }
}

}  // namespace lockstep::deployment
