#include "programs/deployment/services/service_option.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "core/scenario.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/text/split_command.hpp"
#include "formats/text/suggest.hpp"
#include "programs/deployment/config/read_cluster.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

constexpr std::uint16_t default_port_of_redis = 6379;

/// The node name for a server: "redis" for "/usr/bin/redis-server".
std::string name_of_server_program(const std::string& program) {
  std::string name = program.substr(program.rfind('/') + 1);
  for (const std::string_view extension : {"-server", ".sh", ".py", ".jar"}) {
    if (name.ends_with(extension)) name.resize(name.size() - extension.size());
  }
  return name;
}

/// A group's name must be a host name, but a program's file can have any name.
std::string host_name_for(std::string name) {
  for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  const bool is_valid =
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
  return is_valid && !name.empty() ? name : "server";
}

void check_server_file(const std::string& program, const std::string& directory) {
  std::error_code absent;
  const bool is_file = fs::exists(fs::path(directory) / program, absent);
  if (has_part(program, "/") && !is_file) {
    refuse(whole_file, fmt::format("--service: \"{}\" does not exist", program));
  }
  if (!has_part(program, "/") && is_file && !is_installed(program)) {
    refuse(whole_file, fmt::format("--service: \"{}\" is not in PATH", program),
           "write ./" + program);
  }
}

/// The group of "redis" and "redis:5" gets neither a kind nor a command. Errors start with
/// `prefix`.
NodeGroup independent_servers(const std::string& text, const std::string& prefix) {
  if (names_redis_servers(text)) {
    const std::size_t colon = text.find(':');
    const std::int64_t count = colon == std::string::npos
                                   ? 1
                                   : number_in<std::int64_t>(text.substr(colon + 1)).value_or(0);
    if (count < 1 || count > most_replicas) {
      refuse(whole_file, fmt::format("{}\"{}\" is not a valid number of servers (1 to {})", prefix,
                                     text, most_replicas));
    }
    return {.name = "redis", .place = whole_file, .replicas = count};
  }
  if (find_service_kind(text) != nullptr) {
    return {.name = text, .place = whole_file, .kind = kind_named(text, whole_file)};
  }
  const Words words = split_command(text);
  if (words.empty()) refuse(whole_file, prefix + "the service is empty");
  return {.name = name_of_server_program(words.front()), .place = whole_file, .command = text};
}

/// Library tests that release 813cb53 saved name a script such as "libraries/services/redis.sh".
/// The product's file in data/services/ now describes that server.
std::string replace_released_script(const std::string& text) {
  const Words words = split_command(text);
  if (words.size() != 1) return text;
  const fs::path script = words.front();
  const fs::path libraries = script.parent_path().parent_path();
  std::error_code absent;
  if (script.extension() != ".sh" || script.parent_path().filename() != "services" ||
      libraries.filename() != "libraries" || fs::exists(script, absent)) {
    return text;
  }
  const LibraryServer* const server = find_library_server(script.stem().string());
  if (server == nullptr) return text;
  const fs::path conda = (libraries / "../../build/libraries/conda").lexically_normal();
  return fill_in(server->service, {{"conda", shell_word(conda.string())}});
}

}  // namespace

const ServiceKind* kind_named(const std::string& name, const Place& place) {
  const ServiceKind* const kind = find_service_kind(name);
  if (kind == nullptr) {
    std::vector<std::string> known;
    for (const ServiceKind& one : service_kinds()) known.push_back(one.names.front());
    for (const ClusterKind& one : cluster_kinds())
      known.push_back(one.is_single ? one.name : one.name + ":N");
    refuse(place, fmt::format("unknown kind of service \"{}\"", name),
           suggest(name, known) + " (any other server needs a command)");
  }
  if (const std::string missing = missing_program(installed_kind(*kind)); !missing.empty()) {
    refuse(place, fmt::format("the service {} needs {}, which is not installed", name, missing),
           "install it: " + install_command(*kind));
  }
  return kind;
}

std::int64_t cluster_size(const std::string& text, std::int64_t fewest, const Place& place) {
  const std::int64_t size = number_in<std::int64_t>(text).value_or(0);
  if (size < fewest || size > most_replicas) {
    refuse(place, fmt::format("this cluster needs {} to {} nodes, not \"{}\"", fewest,
                              most_replicas, text));
  }
  return size;
}

NodeGroup service_of_option(const std::string& text, const std::string& directory) {
  if (resembles_cluster(text)) {
    const std::string name = text.substr(0, text.find(':'));
    refuse(whole_file, fmt::format("--service: there is no cluster \"{}\"", name),
           suggest(name, names_in(cluster_kinds())));
  }
  const std::optional<ReplicatedCommand> replicated = parse_replicated_command(text);
  NodeGroup service = independent_servers(replicated ? replicated->command : text, "--service: ");
  service.directory = directory;
  if (service.command.empty()) service.kind = kind_named(service.name, whole_file);
  if (!replicated) return service;
  if (service.kind == nullptr) {
    check_server_file(split_command(service.command).front(), directory);
  }
  service.name = host_name_for(service.name);
  service.replicas = cluster_size(replicated->count, 1, whole_file);
  service.restart = RestartPolicy::on_failure;
  service.cluster.emplace();
  return service;
}

NodeGroup service_of_worker(const std::string& text) {
  NodeGroup service = independent_servers(replace_released_script(text), "");
  service.is_simulated = names_redis_servers(text);
  if (service.is_simulated) service.access.port = default_port_of_redis;
  service.is_verbatim = !service.command.empty();
  return service;
}

}  // namespace lockstep::deployment
