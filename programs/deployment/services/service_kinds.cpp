#include "programs/deployment/services/service_kinds.hpp"

#include <glob.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/text.hpp"
#include "service_files.hpp"

namespace lockstep::deployment {
namespace {

Words service_file_keys() {
  return {"names",
          "cluster",
          "library",
          "packages",
          "conda_packages",
          "stand_in",
          "enable_accounts",
          "create_account",
          "ping",
          "setup",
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
          "tls_keys",
          "ready",
          "linux_aio",
          "create_database",
          "client",
          "client_with_password",
          "client_with_tls",
          "query",
          "init",
          "create_user",
          "restore",
          "archive_magic",
          "client_variables",
          "sockets",
          "images",
          "image_clients",
          "drivers",
          "example_url"};
}

ServiceKind parse_service_kind(const toml::table& table) {
  const Fields fields(table, "a service file", service_file_keys());
  std::vector<Words> prepare;
  for (const toml::node* command : fields.tables("prepare")) {
    Words& words = prepare.emplace_back();
    for (const toml::node& word : *command->as_array()) words.push_back(word.as_string()->get());
  }
  return {.names = fields.texts("names"),
          .packages = fields.text("packages"),
          .conda_packages = fields.text("conda_packages"),
          .programs = fields.texts("programs"),
          .directories = fields.texts("directories"),
          .stand_in = fields.text("stand_in"),
          .protocol = fields.text("protocol"),
          .port = fields.port("port"),
          .user = fields.text("user"),
          .database = fields.text("database"),
          .prepare = std::move(prepare),
          .command = fields.texts("command"),
          .with_password = fields.texts("with_password"),
          .with_user = fields.texts("with_user"),
          .with_tls = fields.texts("with_tls"),
          .tls_keys = fields.texts("tls_keys"),
          .ready = fields.text("ready"),
          .linux_aio = fields.flag("linux_aio", true),
          .enable_accounts = fields.texts("enable_accounts"),
          .create_account = fields.texts("create_account"),
          .create_database = fields.texts("create_database"),
          .client = fields.texts("client"),
          .client_with_password = fields.texts("client_with_password"),
          .client_with_tls = fields.texts("client_with_tls"),
          .ping = fields.texts("ping"),
          .setup = fields.texts("setup"),
          .query = fields.texts("query"),
          .init = fields.texts("init"),
          .create_user = fields.texts("create_user"),
          .restore = fields.texts("restore"),
          .archive_magic = fields.text("archive_magic"),
          .client_variables = fields.texts("client_variables"),
          .sockets = fields.texts("sockets"),
          .images = fields.texts("images"),
          .image_clients = fields.texts("image_clients"),
          .drivers = fields.texts("drivers"),
          .example_url = fields.text("example_url")};
}

ClusterKind parse_cluster_kind(const toml::node& section, const ServiceKind& product,
                               std::string_view text) {
  const Fields fields(section, "[cluster]",
                      {"name", "summary", "main", "fewest", "install", "services", "client_files",
                       "client_env", "single", "pooled"});
  const std::string name = fields.text("name", product.names.front());
  return {.name = name,
          .summary = fields.text("summary"),
          .main_group = fields.text("main", name),
          .fewest_replicas = fields.number("fewest", 1, 99, 1),
          .programs = product.programs,
          .install = fields.text("install", product.packages.empty()
                                                ? "micromamba install -c conda-forge " + name
                                                : "apt-get install " + product.packages),
          .text = text,
          .is_single = fields.flag("single", false),
          .pooled = fields.text("pooled")};
}

LibraryServer parse_library_server(const toml::node* section, const ServiceKind& product) {
  const toml::table defaults;
  const Fields fields(section != nullptr ? *section : defaults, "[library]",
                      {"conda_packages", "service", "failover"});
  return {.name = product.names.front(),
          .packages = product.packages,
          .conda_packages = fields.text("conda_packages"),
          .service = fields.text("service", product.command.empty() ? "" : product.names.front()),
          .failover = fields.text("failover")};
}

struct Products {
  std::vector<ServiceKind> servers;
  std::vector<ClusterKind> clusters;
  std::vector<LibraryServer> library_servers;
};

const Products& products() {
  static const Products parsed = [] {
    Products all;
    for (const auto& file : service_files::files) {
      if (!file.name.ends_with(".toml")) continue;
      const toml::table table = toml::parse(file.text).table();
      ServiceKind product = parse_service_kind(table);
      if (const toml::node* section = table.get("cluster")) {
        all.clusters.push_back(parse_cluster_kind(*section, product, file.text));
      }
      LibraryServer server = parse_library_server(table.get("library"), product);
      if (!server.service.empty()) all.library_servers.push_back(std::move(server));
      if (!product.command.empty()) all.servers.push_back(std::move(product));
    }
    return all;
  }();
  return parsed;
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

std::string first_in_path(const std::string& program) {
  const char* const search_path = std::getenv("PATH");
  for (const std::string& directory :
       split_at(std::string(search_path != nullptr ? search_path : "") + ":/usr/bin", ':')) {
    std::string path = std::filesystem::path(directory) / program;
    if (directory.starts_with('/') && ::access(path.c_str(), X_OK) == 0) return path;
  }
  return {};
}

std::string program_beside(const std::filesystem::path& server, const std::string& program) {
  std::error_code absent;
  for (const auto& file : {server, std::filesystem::canonical(server, absent)}) {
    std::string path = file.parent_path() / program;
    if (!file.empty() && ::access(path.c_str(), X_OK) == 0) return path;
  }
  return {};
}

}  // namespace

const std::vector<ClusterKind>& cluster_kinds() {
  return products().clusters;
}

const ClusterKind* find_cluster_kind(std::string_view name) {
  const auto found = std::ranges::find(cluster_kinds(), name, &ClusterKind::name);
  return found == cluster_kinds().end() ? nullptr : &*found;
}

Variables service_scripts() {
  Variables values;
  for (const auto& file : service_files::files) {
    if (file.name.ends_with(".py")) values.emplace_back(file.name, file.text);
  }
  return values;
}

std::string cluster_text(const ClusterKind& kind, const std::string& main) {
  Variables values = service_scripts();
  values.emplace_back("main", main);
  return fill_in(kind.text, values);
}

const LibraryServer* find_library_server(std::string_view name) {
  const std::vector<LibraryServer>& servers = products().library_servers;
  const auto found = std::ranges::find(servers, name, &LibraryServer::name);
  return found == servers.end() ? nullptr : &*found;
}

const std::vector<ServiceKind>& service_kinds() {
  return products().servers;
}

const ServiceKind* find_service_kind(std::string_view name) {
  for (const ServiceKind& kind : service_kinds()) {
    if (std::ranges::count(kind.names, name) > 0) return &kind;
  }
  return nullptr;
}

const ServiceKind* kind_of_image(std::string_view reference) {
  std::string name(reference.substr(reference.rfind('/') + 1));
  name = name.substr(0, name.find_first_of(":@."));
  for (const ServiceKind& kind : service_kinds()) {
    const bool is_named =
        std::ranges::count(kind.names, name) + std::ranges::count(kind.images, name) > 0;
    if (is_named && !kind.images.empty()) return &kind;
  }
  return nullptr;
}

std::string find_service_program(const ServiceKind& kind, const std::string& program) {
  if (program.starts_with('/')) return ::access(program.c_str(), R_OK) == 0 ? program : "";
  if (!kind.programs.empty() && program != kind.programs.front()) {
    std::string path = program_beside(find_service_program(kind, kind.programs.front()), program);
    if (!path.empty()) return path;
  }
  std::string first = first_in_path(program);
  for (const std::string& directory : kind.directories) {
    std::string path = last_match(std::filesystem::path(directory) / program);
    // A digest depends on the path, so one file has one path, whichever link PATH finds.
    std::error_code absent;
    if (!path.empty() && (first.empty() || std::filesystem::equivalent(first, path, absent)))
      return path;
  }
  return first;
}

bool are_compatible(const ServiceKind& one, const ServiceKind& other) {
  return &one == &other || (!one.protocol.empty() && one.protocol == other.protocol);
}

const ServiceKind& product_behind(const ServiceKind& kind) {
  const std::filesystem::path server = find_service_program(kind, kind.programs.front());
  for (const ServiceKind& other : service_kinds()) {
    std::error_code absent;
    if (&other != &kind && are_compatible(kind, other) &&
        std::filesystem::is_symlink(server, absent) &&
        std::filesystem::canonical(server, absent).filename() == other.programs.front())
      return other;
  }
  // NOLINTBEGIN(bugprone-return-const-ref-from-parameter): all kinds are in a static table
  return kind;
}

const ServiceKind& installed_kind(const ServiceKind& kind) {
  const ServiceKind* const other = find_service_kind(kind.stand_in);
  if (other == nullptr) return kind;
  const bool is_absent = find_service_program(kind, kind.programs.front()).empty();
  return (is_absent ? missing_program(*other).empty() : &product_behind(kind) == other) ? *other
                                                                                        : kind;
}
// NOLINTEND(bugprone-return-const-ref-from-parameter)

std::string install_command(const ServiceKind& kind) {
  std::string command = kind.packages.empty() ? "" : "apt-get install " + kind.packages;
  if (kind.conda_packages.empty()) return command;
  if (!command.empty()) command += " && ";
  return command + "micromamba install -c conda-forge " + kind.conda_packages;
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
