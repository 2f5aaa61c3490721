#include "programs/deployment/services/prepared_data.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <sstream>

#include "core/cancellation.hpp"
#include "core/digest.hpp"
#include "programs/cache_directory.hpp"
#include "programs/cache_entries.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/services/preparation.hpp"
#include "programs/deployment/text.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

/// Change it when the same inputs lead to other data.
constexpr std::uint64_t cache_version = 6;
/// In a list of inputs, it precedes a path that was only looked up.
constexpr char lookup_mark = '?';

/// A directory counts by its names, so that a new migration is noticed.
void fold_content(Digest& digest, const fs::path& path) {
  std::error_code absent;
  if (fs::is_directory(path, absent)) {
    std::set<std::string> names;
    for (const auto& entry : fs::directory_iterator(path, absent))
      names.insert(entry.path().filename());
    for (const char* own : {"__pycache__", "lockstep-findings", ".git"}) names.erase(own);
    for (const std::string& name : names) digest.fold(name);
    return;
  }
  std::ostringstream content;
  content << std::ifstream(path, std::ios::binary).rdbuf();
  digest.fold(content.view());
}

void fold_program(Digest& digest, const programs::Program& program) {
  for (const std::string& word : program.argv) digest.fold(word);
  for (const std::string& variable : program.environment) digest.fold(variable);
  if (program.container) {
    digest.fold(fmt::format("{} {}", program.container->root, program.container->user));
    for (const programs::Mount& mount : program.container->mounts) {
      digest.fold(mount.source + ":" + mount.target);
      if (mount.has_host_files()) fold_content(digest, mount.source);
    }
    return;
  }
  struct stat status{};
  if (program.argv.empty() || !program.argv.front().starts_with('/') ||
      ::stat(program.argv.front().c_str(), &status) != 0)
    return;
  digest.fold(static_cast<std::uint64_t>(status.st_size));
  digest.fold(static_cast<std::uint64_t>(status.st_mtime));
}

std::string key_of(const Deployment& deployment, Duration start_date) {
  Digest digest;
  digest.fold(cache_version);
  digest.fold(std::uint64_t{::getuid()});
  if (needs_preparation(deployment)) digest.fold(static_cast<std::uint64_t>(start_date.count()));
  for (const NodeGroup& service : deployment.services) {
    digest.fold(service.node_name(service.replicas));
    if (service.stub) {
      for (const StubRoute& route : service.stub->routes)
        digest.fold(fmt::format("{} {} {} {}", route.method, route.path, route.status, route.body));
      continue;
    }
    digest.fold(fmt::format("{} {}", fmt::join(service.access.other_users, "/"),
                            fmt::join(service.access.other_databases, "/")));
    for (const auto& [name, value] : service.init_environment)
      digest.fold(fmt::format("{}={}", name, value));
    digest.fold(service.access.user + "/" + service.access.database);
    const std::string node = service.cluster ? service.node_name(1) : service.name;
    fold_program(digest, server_program(service, node, ""));
    for (const std::string& command : service.prepare) {
      fold_program(digest, cluster_program(service, node, command, ""));
    }
    if (service.kind == nullptr) continue;
    for (const Words& words : service.image ? std::vector<Words>() : service.kind->prepare) {
      fold_program(digest, service_program(service, service.name, words, ""));
    }
    if (!service.kind->setup.empty() || !service.kind->create_account.empty()) {
      fold_program(digest, client_program(service, service.name, service.kind->setup, {}));
      for (const auto& login : service.access.other_passwords) digest.fold(login.second);
    }
    for (const std::string& file : service.init_files) fold_content(digest, file);
    fold_content(digest, service.access.certificate);
    fold_content(digest, service.access.key);
  }
  for (const NodeGroup& job : deployment.jobs) {
    fold_program(digest, own_program(job, job.command));
    if (job.directory != deployment.directory) digest.fold(job.directory);
  }
  for (const NodeGroup& program : deployment.programs) {
    for (const std::string& command : program.prepare) {
      fold_program(digest, own_program(program, command));
      // Files outside the application's directory are listed by their absolute paths.
      if (program.directory != deployment.directory) digest.fold(program.directory);
    }
  }
  return fmt::format("{:016x}", digest.value());
}

/// Reading every library of every server would take longer than the preparation. A package manager
/// changes the time of a file that it replaces.
void fold_installed_file(Digest& digest, const fs::path& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return;
  digest.fold(static_cast<std::uint64_t>(status.st_size));
  digest.fold(static_cast<std::uint64_t>(status.st_mtime));
}

bool is_installed_file(const fs::path& path) {
  return path.is_absolute() && std::distance(path.begin(), path.end()) > 1 &&
         is_any_of(std::next(path.begin())->native(), {"usr", "lib", "lib64", "bin", "sbin"});
}

/// Such a path counts by whether it exists, and by the file to which its symbolic links lead.
void fold_lookup(Digest& digest, const fs::path& path, const fs::path& directory) {
  std::error_code absent;
  const fs::path target = fs::canonical(path, absent);
  const fs::path relative = target.lexically_relative(directory);
  digest.fold(std::string_view(
      (relative.empty() || *relative.begin() == ".." ? target : relative).native()));
}

/// `inputs` has a path on each line. Those in the application's directory are relative to it.
std::string hash_of_inputs(const std::string& inputs, const fs::path& directory) {
  Digest digest;
  std::istringstream lines(inputs);
  for (std::string path; std::getline(lines, path);) {
    digest.fold(path);
    if (path.starts_with(lookup_mark)) {
      fold_lookup(digest, directory / path.substr(1), directory);
      continue;
    }
    is_installed_file(path) ? fold_installed_file(digest, path)
                            : fold_content(digest, directory / path);
  }
  return fmt::format("{:016x}", digest.value());
}

/// The path as an input, which is relative if it is in the application's directory. It is empty if
/// it changes all the time, or never.
fs::path input_at(const std::string& name, const fs::path& directory) {
  const std::string images = programs::cache_directory("images");
  const fs::path file = fs::path(name).lexically_normal();
  const fs::path relative = file.lexically_relative(directory);
  const bool is_inside = !relative.empty() && *relative.begin() != "..";
  std::error_code absent;
  const bool is_of_kernel = name.starts_with("/proc") || name.starts_with("/sys") ||
                            (name.starts_with("/dev") && !is_inside);
  const bool is_above = fs::is_directory(file, absent) && !is_inside &&
                        *directory.lexically_relative(file).begin() != "..";
  const bool is_temporary = is_any_of(file.native(), {"/tmp", "/var/tmp", "/run"});
  if (is_of_kernel || is_above || is_temporary || name.starts_with(programs::data_dir) ||
      name.starts_with(images) || has_part(name, "\n"))
    return {};
  return is_inside ? relative : file;
}

/// Every path of the host that the preparation has read, listed, run or looked for.
std::string inputs_among(const programs::UsedPaths& used, const fs::path& directory) {
  std::set<std::string> inputs;
  for (const std::string& name : used.read) {
    if (const fs::path input = input_at(name, directory); !input.empty()) inputs.insert(input);
  }
  for (const std::string& name : used.looked_up) {
    // Python writes its bytecode whenever a developer runs the application.
    const fs::path input = has_part(name, "/__pycache__") ? fs::path() : input_at(name, directory);
    if (!input.empty() && !is_installed_file(input)) inputs.insert(lookup_mark + input.native());
  }
  return fmt::format("{}", fmt::join(inputs, "\n"));
}

void make_initial_data(const Deployment& deployment, const fs::path& scratch, const fs::path& to) {
  fs::create_directories(to);
  for (const NodeGroup& service : deployment.services) {
    const fs::path files = scratch / ("files-" + service.name);
    fs::create_directory(files);
    if (!service.access.certificate.empty()) {
      fs::copy_file(service.access.certificate, files / "cert.pem");
      fs::copy_file(service.access.key, files / "key.pem");
      fs::permissions(files / "key.pem", fs::perms::owner_read);
    }
    const GroupImage image = service.image.value_or(GroupImage());
    for (const programs::Mount& mount : image.mounts) {
      if (mount.kind != programs::Mount::Kind::volume) continue;
      const std::string content = image.loaded.find(mount.target);
      if (fs::is_directory(content)) copy_for_server(content, files / mount.source);
      fs::create_directory(files / mount.source);
    }
    for (const std::string& node : node_names_of({service})) copy_for_server(files, to / node);
  }
}

Result<std::string> find_or_prepare(const Deployment& deployment, Duration start_date,
                                    NodeOutput& output) {
  const auto make = [&](const fs::path& result) -> Result<std::string> {
    const fs::path scratch = result.parent_path();
    const fs::path initial = needs_preparation(deployment) ? scratch / "initial" : result;
    make_initial_data(deployment, scratch, initial);
    if (initial == result) return "";
    fs::create_directory(result);
    const auto used = prepare_services(deployment, start_date, initial, result, output);
    if (!used) return fail(used.error());
    return inputs_among(*used, deployment.directory);
  };
  const auto hash = [&](const std::string& inputs) {
    return hash_of_inputs(inputs, deployment.directory);
  };
  return programs::find_or_make_entry(
      programs::cache_directory("prepared") / key_of(deployment, start_date), {make, hash});
}

}  // namespace

Result<std::string> prepared_data(const Deployment& deployment, Duration start_date,
                                  NodeOutput* output) {
  struct Attempt {
    Result<std::string> data;
    NodeOutput output;
  };
  static std::mutex mutex;
  static std::map<std::pair<const Deployment*, Duration>, Attempt> results;
  const std::lock_guard lock(mutex);
  const std::pair key(&deployment, start_date);
  if (const auto known = results.find(key); known != results.end()) {
    if (output != nullptr) *output = known->second.output;
    return known->second.data;
  }
  Result<std::string> data;
  NodeOutput printed;
  try {
    data = find_or_prepare(deployment, start_date, printed);
  } catch (const fs::filesystem_error& error) {
    data = fail(ErrorCode::invalid,
                fmt::format("the services' data cannot be cached: {}", error.what()));
  } catch (const sim::GaveUp& error) {
    data = fail(ErrorCode::invalid, fmt::format("the services' preparation {}", error.what()));
  }
  if (data) printed.clear();
  if (output != nullptr) *output = printed;
  if (!CancellationScope::is_cancelled()) results.emplace(key, Attempt{data, std::move(printed)});
  return data;
}

}  // namespace lockstep::deployment
