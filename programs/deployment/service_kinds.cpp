#include "programs/deployment/service_kinds.hpp"

#include <glob.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "programs/deployment/toml_fields.hpp"
#include "service_files.hpp"

namespace lockstep::deployment {
namespace {

ServiceKind parse_service_kind(std::string_view text) {
  const toml::table table = toml::parse(text).table();
  const Fields fields(table, "a service file",
                      {"names",
                       "packages",
                       "programs",
                       "directories",
                       "protocol",
                       "port",
                       "user",
                       "database",
                       "prepare",
                       "command",
                       "with_password",
                       "with_user",
                       "with_tls",
                       "ready",
                       "create_database",
                       "client",
                       "client_with_password",
                       "client_with_tls",
                       "query",
                       "init"});
  std::vector<Words> prepare;
  for (const toml::node* command : fields.tables("prepare")) {
    Words& words = prepare.emplace_back();
    for (const toml::node& word : *command->as_array()) words.push_back(word.as_string()->get());
  }
  return {.names = fields.texts("names"),
          .packages = fields.text("packages"),
          .programs = fields.texts("programs"),
          .directories = fields.texts("directories"),
          .protocol = fields.text("protocol"),
          .port = fields.port("port"),
          .user = fields.text("user"),
          .database = fields.text("database"),
          .prepare = std::move(prepare),
          .command = fields.texts("command"),
          .with_password = fields.texts("with_password"),
          .with_user = fields.texts("with_user"),
          .with_tls = fields.texts("with_tls"),
          .ready = fields.text("ready"),
          .create_database = fields.texts("create_database"),
          .client = fields.texts("client"),
          .client_with_password = fields.texts("client_with_password"),
          .client_with_tls = fields.texts("client_with_tls"),
          .query = fields.texts("query"),
          .init = fields.texts("init")};
}

/// The newest version, if several are installed side by side.
std::string last_match(const std::string& pattern) {
  glob_t matches{};
  std::string last;
  if (::glob(pattern.c_str(), 0, nullptr, &matches) == 0) {
    for (std::size_t i = 0; i < matches.gl_pathc; ++i) {
      if (::strverscmp(matches.gl_pathv[i], last.c_str()) > 0) last = matches.gl_pathv[i];
    }
  }
  ::globfree(&matches);
  return last;
}

}  // namespace

const std::vector<ServiceKind>& service_kinds() {
  static const std::vector<ServiceKind> kinds = [] {
    std::vector<ServiceKind> all;
    for (const auto& file : service_files::files) all.push_back(parse_service_kind(file.text));
    return all;
  }();
  return kinds;
}

const ServiceKind* find_service_kind(std::string_view name) {
  for (const ServiceKind& kind : service_kinds()) {
    if (std::ranges::count(kind.names, name) > 0) return &kind;
  }
  return nullptr;
}

std::string find_service_program(const ServiceKind& kind, const std::string& program) {
  if (program.starts_with('/')) return ::access(program.c_str(), R_OK) == 0 ? program : "";
  for (const std::string& directory : kind.directories) {
    std::string path = last_match(std::filesystem::path(directory) / program);
    if (!path.empty()) return path;
  }
  const char* const search_path = std::getenv("PATH");
  std::istringstream directories(std::string(search_path != nullptr ? search_path : "") +
                                 ":/usr/bin");
  for (std::string directory; std::getline(directories, directory, ':');) {
    std::string path = std::filesystem::path(directory) / program;
    if (directory.starts_with('/') && ::access(path.c_str(), X_OK) == 0) return path;
  }
  return {};
}

bool is_installed(const std::string& program) {
  if (program.starts_with('/')) return !last_match(program).empty();
  ServiceKind anywhere;
  anywhere.directories = {"/usr/sbin"};
  return !find_service_program(anywhere, program).empty();
}

std::string missing_program(const ServiceKind& kind) {
  for (const std::string& program : kind.programs) {
    if (find_service_program(kind, program).empty()) return program;
  }
  return {};
}

}  // namespace lockstep::deployment
