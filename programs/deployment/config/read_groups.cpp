#include "programs/deployment/config/read_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <span>

#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/suggest.hpp"
#include "programs/deployment/config/compose/compose_groups.hpp"
#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/config/read_cluster.hpp"
#include "programs/deployment/config/read_traffic.hpp"
#include "programs/deployment/services/client_files.hpp"
#include "programs/deployment/services/group_images.hpp"
#include "programs/deployment/services/service_access.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/services/service_option.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t default_clients = 3;
constexpr std::size_t most_groups = 32;

std::string existing_path(const Fields& fields, std::string_view key, const std::string& name,
                          const std::string& directory) {
  const fs::path path = (fs::path(directory) / name).lexically_normal();
  std::error_code absent;
  if (!fs::exists(path, absent)) {
    refuse(fields.place(key), fmt::format("\"{}\" does not exist", name),
           "paths are relative to " + directory);
  }
  return path;
}

void add_environment(const Fields& fields, const std::string& directory, NodeGroup& group) {
  for (const std::string& name : fields.texts("env_file")) {
    group.env_files.push_back(existing_path(fields, "env_file", name, directory));
    const FileResult<Variables> read =
        read_file(group.env_files.back()).and_then([](const std::string& bytes) {
          return parse_env_file(decode_text(bytes).value_or(bytes));
        });
    if (!read) {
      refuse(fields.place("env_file"),
             fmt::format("{}:{}: {}", name, read.error().at.line, read.error().text));
    }
    set_variables(group.environment, *read);
  }
  set_variables(group.environment, fields.variables("env"));
}

/// The group of that name from the Compose file, or else a new one at the end of `groups`.
NodeGroup& group_named(const std::string& name, const toml::node& node,
                       std::vector<NodeGroup>& groups, Deployment& deployment) {
  for (auto* known : {&deployment.services, &deployment.programs, &deployment.jobs}) {
    const auto found = std::ranges::find(*known, name, &NodeGroup::name);
    if (found == known->end() || found->is_in_file) continue;
    found->is_in_file = true;
    found->place = place_in_file(node);
    return *found;
  }
  return groups.emplace_back(
      NodeGroup{.name = name, .place = place_in_file(node), .directory = deployment.directory});
}

void read_common(const Fields& fields, const std::string& directory, NodeGroup& group) {
  read_image_keys(fields, group);
  if (fields.has("command")) group.words.clear();
  group.command = fields.text("command", group.command);
  group.replicas = fields.number("replicas", 1, most_replicas, group.replicas);
  if (fields.has("depends_on")) group.depends_on = fields.texts("depends_on");
  add_environment(fields, directory, group);
  if (fields.has("command") && stripped(group.command).empty()) {
    refuse(fields.place("command"), "the command is empty");
  }
  group.is_unprivileged = fields.flag("unprivileged", false);
  group.names_directory = fields.has("directory");
  if (fields.has("directory") && group.image) {
    group.image->working_directory = fields.text("directory");
  } else if (fields.has("directory")) {
    group.directory = existing_path(fields, "directory", fields.text("directory"), directory);
  }
  if (const toml::node* ready = fields.find("ready")) {
    if (group.image) group.image->awaits_own_health_check = false;
    const Fields signs(*ready, "ready", {"port", "says", "matches", "command"});
    group.ready = {signs.port("port"), signs.text("says"), {}, signs.text("command")};
    for (const std::string& pattern : signs.texts("matches")) {
      group.ready.matches.push_back(read_regex(signs, "matches", pattern));
    }
  }
}

void read_program(const std::string& name, const toml::node& node, const std::string& title,
                  Deployment& deployment) {
  std::vector<std::string> keys{"command", "replicas",   "env",       "env_file", "ready",
                                "prepare", "depends_on", "directory", "cluster",  "once"};
  keys.insert(keys.end(), cluster_keys.begin(), cluster_keys.end());
  keys.insert(keys.end(), image_keys.begin(), image_keys.end());
  const Fields fields(node, title, keys);
  NodeGroup& group = group_named(name, node, deployment.programs, deployment);
  if (!group.image && !fields.has("image")) fields.one_of({"command", "image"});
  read_common(fields, deployment.directory, group);
  if (!group.image && group.command.empty()) fields.one_of({"command"});
  group.prepare = fields.texts("prepare");
  group.runs_once = group.runs_once || fields.flag("once", false);
  read_program_cluster(fields, group);
}

void move_jobs(Deployment& deployment) {
  for (const NodeGroup& group : deployment.programs) {
    if (group.runs_once) deployment.jobs.push_back(group);
  }
  std::erase_if(deployment.programs, [](const NodeGroup& group) { return group.runs_once; });
  for (const NodeGroup& job : deployment.jobs) {
    for (NodeGroup& program : deployment.programs) std::erase(program.depends_on, job.name);
  }
}

void read_tls(const toml::node& node, NodeGroup& service) {
  if (service.image || service.kind == nullptr) {
    const Fields own(node, "tls, for a server that has its own TLS settings,", {"key"});
    const std::string path = own.text(own.one_of({"key"}));
    if (path.starts_with("{data}/")) {
      service.access.generated_key = path;
    } else {
      service.access.key = existing_path(own, "key", path, service.directory);
    }
    return;
  }
  const Fields tls(node, "tls", {"cert", "key"});
  if (service.kind->with_tls.empty()) {
    refuse(tls.place(), fmt::format("Lockstep cannot start {} with TLS", service.kind->names[0]),
           "start the server with your own command");
  }
  service.access.certificate =
      existing_path(tls, "cert", tls.text(tls.one_of({"cert"})), service.directory);
  service.access.key = existing_path(tls, "key", tls.text(tls.one_of({"key"})), service.directory);
}

void read_own_service(const toml::node& node, const std::string& directory, NodeGroup& service) {
  std::vector<std::string> keys{"command",    "replicas",  "env",     "env_file", "ready",
                                "depends_on", "directory", "restart", "prepare",  "tls"};
  keys.insert(keys.end(), cluster_keys.begin(), cluster_keys.end());
  keys.insert(keys.end(), image_keys.begin(), image_keys.end());
  const Fields fields(node, "the service " + service.name + ", which has no kind,", keys);
  read_common(fields, directory, service);
  read_service_cluster(fields, service);
  if (const toml::node* tls = fields.find("tls")) read_tls(*tls, service);
  // A node of a cluster must never reach another node through its own localhost.
  service.access.port = service.cluster ? 0 : service.ready.port;
}

void read_known_service(const Fields& fields, const std::string& directory, NodeGroup& service) {
  read_common(fields, directory, service);
  if (fields.has("args")) service.arguments = fields.texts("args");
  const toml::node* const database = fields.find("database");
  Words aliases = service.access.aliases;
  std::ranges::move(fields.texts("hosts"), std::back_inserter(aliases));
  const bool has_only_ready_port = fields.has("ready") && !fields.has("port");
  service.access = {.port = has_only_ready_port ? service.ready.port : fields.port("port"),
                    .user = fields.text("user"),
                    .password = fields.text("password"),
                    .database = database != nullptr ? scalar_text(*database).value_or("") : "",
                    .aliases = std::move(aliases)};
  if (const toml::node* tls = fields.find("tls")) read_tls(*tls, service);
  if (fields.has("init") && service.kind->init.empty()) {
    refuse(fields.place("init"), "init applies only to SQL databases and MongoDB",
           "use prepare in [app] to run a command");
  }
  for (const std::string& file : fields.texts("init")) {
    service.init_files.push_back(existing_path(fields, "init", file, directory));
  }
}

/// With `kind` and without `image`, a service is the installed server.
void read_service(const std::string& name, const toml::node& node, Deployment& deployment) {
  NodeGroup& service = group_named(name, node, deployment.services, deployment);
  const toml::table* const table = node.as_table();
  const toml::node* const kind = table != nullptr ? table->get("kind") : &node;
  const toml::node* const image = table != nullptr ? table->get("image") : nullptr;
  const std::string kind_name = kind != nullptr ? scalar_text(*kind).value_or("") : "";
  if (kind_name == "http") return read_stub(node, service);
  if (image != nullptr && image->is_string()) {
    const ServiceKind* const known =
        kind != nullptr ? find_service_kind(kind_name) : kind_of_image(image->as_string()->get());
    if (known != nullptr) service.kind = known;
    if (kind != nullptr && known == nullptr) kind_named(kind_name, place_in_file(*kind));
  } else if (kind != nullptr && (kind->is_string() || table != nullptr) &&
             !(table != nullptr && table->contains("command"))) {
    service.kind = kind_named(kind_name, place_in_file(*kind));
    use_installed_server(service, installed_kind(*service.kind), deployment.omissions);
  }
  if (node.is_string()) return;
  const bool has_image = service.image || image != nullptr;
  if (table != nullptr && service.kind == nullptr && (table->contains("command") || has_image))
    return read_own_service(node, deployment.directory, service);
  Words keys{"kind", "command", "replicas", "init",     "args",  "env", "env_file",
             "port", "user",    "password", "database", "hosts", "tls", "ready"};
  keys.insert(keys.end(), image_keys.begin(), image_keys.end());
  const Fields fields(node, "the service " + name, keys);
  if (service.kind == nullptr) fields.one_of({"kind", "command", "image"});
  if (image != nullptr && !image->is_string()) {
    refuse(fields.place("image"), "image must be a quoted string",
           "to use the installed server, give only its kind");
  }
  read_known_service(fields, deployment.directory, service);
}

using Entries = std::vector<std::pair<std::string, const toml::node*>>;

/// In the order of the file.
Entries entries_of(const toml::table& table) {
  Entries entries;
  for (const auto& [name, value] : table) entries.emplace_back(name.str(), &value);
  std::ranges::sort(entries, {}, [](const auto& entry) { return entry.second->source().begin; });
  return entries;
}

/// The entries of [services] or [nodes].
Entries entries_of(const Fields& file, std::string_view key) {
  const toml::node* const node = file.find(key);
  if (node == nullptr) return {};
  if (!node->is_table()) refuse(file.place(key), fmt::format("write [{}] as a table", key));
  return entries_of(*node->as_table());
}

void check_name(const NodeGroup& group, const std::vector<std::string>& earlier) {
  const bool is_host_name = !group.name.empty() && std::ranges::all_of(group.name, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
  });
  if (!is_host_name) {
    refuse(group.place, fmt::format("\"{}\" cannot be a host name", group.name),
           "use lower-case letters, digits, - and _");
  }
  if (is_any_of(group.name, {"load", "resource", "localhost"})) {
    refuse(group.place, fmt::format("the name \"{}\" is already in use by Lockstep", group.name),
           "rename it, or list a Compose service in `without`");
  }
  if (std::ranges::count(earlier, group.name) > 0) {
    refuse(group.place, fmt::format("the name \"{}\" is already in use", group.name));
  }
}

void add_service_entry(const std::string& name, const toml::node& node, Deployment& deployment);

void make_single_server(const ClusterKind& kind, NodeGroup& main) {
  main.cluster.reset();
  main.restart = RestartPolicy::never;
  main.access.port = main.ready.port;
  main.pooled = fill_in(kind.pooled, {{"main", main.name}});
}

/// Adds the groups of a named cluster, and returns its main group.
NodeGroup& add_cluster(const ClusterChoice& choice, const std::string& name, const Place& place,
                       Deployment& deployment) {
  const ClusterKind& kind = *choice.kind;
  check_name({.name = name, .place = place}, {});
  if (kind.is_single && !choice.size.empty()) {
    refuse(place, fmt::format("{} is a single server", kind.name), "remove :" + choice.size);
  }
  const std::int64_t size =
      choice.size.empty() ? 0 : cluster_size(choice.size, kind.fewest_replicas, place);
  const fs::path directory = (fs::path(deployment.directory) / choice.directory).lexically_normal();
  std::error_code absent;
  if (!choice.directory.empty() && !fs::is_directory(directory, absent)) {
    refuse(place, fmt::format("the directory \"{}\" does not exist", choice.directory));
  }
  for (const std::string& program : kind.programs) {
    const bool is_in_directory =
        !choice.directory.empty() && fs::exists(directory / program, absent);
    if (is_in_directory || is_installed(program)) continue;
    refuse(place,
           fmt::format("the {} {} needs {}, which is not installed",
                       kind.is_single ? "service" : "cluster", kind.name, program),
           "install it: " + kind.install);
  }
  const toml::parse_result file = toml::parse(cluster_text(kind, name));
  if (!file) refuse(place, fmt::format("the name \"{}\" is already in use", name));
  const auto earlier = std::ssize(deployment.services);
  for (const auto& [group, node] : entries_of(*file["cluster"]["services"].as_table())) {
    add_service_entry(group, *node, deployment);
  }
  const std::span added(deployment.services.begin() + earlier, deployment.services.end());
  for (NodeGroup& group : added) {
    group.place = place;
    if (choice.directory.empty()) continue;
    const char* const path = std::getenv("PATH");
    group.environment.emplace_back("PATH", directory.string() + ":" + (path ? path : "/usr/bin"));
  }
  read_client_files(*file["cluster"].as_table(), deployment);
  NodeGroup& main = *std::ranges::find(added, name, &NodeGroup::name);
  if (size > 0) main.replicas = size;
  if (kind.is_single) make_single_server(kind, main);
  return main;
}

/// An entry of [services] is one group, or all groups of a named cluster.
void add_service_entry(const std::string& name, const toml::node& node, Deployment& deployment) {
  const toml::node* const kind = node.is_table() ? node.as_table()->get("kind") : &node;
  const auto choice =
      parse_cluster_choice(kind != nullptr ? scalar_text(*kind).value_or("") : std::string());
  if (!choice) {
    return read_service(name, node, deployment);
  }
  NodeGroup& main = add_cluster(*choice, name, place_in_file(*kind), deployment);
  if (!node.is_table()) return;
  const bool is_single = choice->kind->is_single;
  Words keys{"kind", "args", "env", "env_file"};
  if (!is_single) keys.insert(keys.begin() + 1, "replicas");
  if (!main.pooled.empty()) keys.emplace_back("init");
  const Fields fields(node, (is_single ? "the service " : "the cluster ") + name, keys);
  for (const std::string& file : fields.texts("init")) {
    std::ranges::find(deployment.services, main.pooled, &NodeGroup::name)
        ->init_files.push_back(existing_path(fields, "init", file, deployment.directory));
  }
  main.replicas =
      fields.number("replicas", choice->kind->fewest_replicas, most_replicas, main.replicas);
  main.arguments = fields.texts("args");
  add_environment(fields, deployment.directory, main);
}

/// A group may depend only on those above it, which rules out cycles.
void check_names(const Deployment& deployment) {
  std::vector<std::string> earlier;
  for (const auto* groups : {&deployment.services, &deployment.programs}) {
    for (const NodeGroup& group : *groups) {
      check_name(group, earlier);
      if (earlier.size() == most_groups) {
        refuse(group.place, fmt::format("a deployment can have at most {} groups", most_groups));
      }
      for (const std::string& name : group.depends_on) {
        if (std::ranges::count(earlier, name) > 0) continue;
        refuse(group.place,
               fmt::format("{} depends on \"{}\", which is not a group defined above it",
                           group.name, name),
               suggest(name, earlier));
      }
      earlier.push_back(group.name);
    }
  }
}

NodeGroup clients_running(const std::string& command, const std::string& directory) {
  return {.name = "client",
          .place = whole_file,
          .command = command,
          .replicas = default_clients,
          .directory = directory};
}

/// The nodes of the last cluster. A program from the command line also gets the single server of a
/// product that has clusters, so that it runs against both "etcd" and "etcd:3".
Words servers_for_clients(const Deployment& deployment, bool is_from_command_line) {
  const std::vector<ServerGroup> clusters = deployment.server_groups();
  if (!clusters.empty()) return clusters.back().nodes;
  if (!is_from_command_line || deployment.services.empty()) return {};
  const NodeGroup& last = deployment.services.back();
  if (last.kind == nullptr || find_cluster_kind(last.kind->names.front()) == nullptr) return {};
  return {last.node_name(1)};
}

void announce_servers(Deployment& deployment, bool is_from_command_line) {
  const Words servers = servers_for_clients(deployment, is_from_command_line);
  if (servers.empty()) return;
  for (NodeGroup& program : deployment.programs) {
    if (program.cluster) continue;  // It gets its own nodes.
    program.environment.emplace(program.environment.begin(), "LOCKSTEP_SERVERS",
                                fmt::format("{}", fmt::join(servers, ",")));
  }
}

/// Without a program, the last service is what runs under test if it is a cluster. A program has
/// no commands that prepare each node, and no other restart policy.
void test_last_cluster_alone(Deployment& deployment) {
  if (deployment.services.empty()) return;
  NodeGroup& last = deployment.services.back();
  const bool can_be_program = last.cluster && !last.cluster->group.is_auxiliary &&
                              last.kind == nullptr && !last.image && last.prepare.empty() &&
                              last.restart == RestartPolicy::on_failure;
  if (!can_be_program) return;
  deployment.programs.push_back(std::move(last));
  deployment.services.pop_back();
}

}  // namespace

Deployment worker_deployment(const std::string& command, const std::string& service,
                             const std::string& directory) {
  Deployment deployment{.directory = directory, .programs = {clients_running(command, directory)}};
  deployment.programs.front().is_verbatim = true;
  if (service != "none") deployment.services.push_back(service_of_worker(service));
  for (NodeGroup& server : deployment.services) server.directory = directory;
  announce_servers(deployment, true);
  complete_access(deployment);
  return deployment;
}

void read_groups(const Fields& file, const DeploymentSource& source, Deployment& deployment) {
  if (file.has("compose")) {
    ComposeRoles roles;
    for (const auto& entry : entries_of(file, "services")) roles.services.push_back(entry.first);
    for (const auto& entry : entries_of(file, "nodes")) roles.programs.push_back(entry.first);
    if (file.has("app")) roles.programs.emplace_back("app");
    read_compose_key(file, std::move(roles), deployment);
  }
  for (const auto& [name, node] : entries_of(file, "services")) {
    add_service_entry(name, *node, deployment);
  }
  for (const std::string& text : source.services) {
    if (const std::optional<ClusterChoice> choice = parse_cluster_choice(text)) {
      add_cluster(*choice, choice->kind->main_group, whole_file, deployment);
    } else if (text != "none") {
      deployment.services.push_back(service_of_option(text, source.directory));
    }
  }
  if (const toml::node* app = file.find("app")) {
    read_program("app", *app, "[app]", deployment);
  }
  for (const auto& [name, node] : entries_of(file, "nodes")) {
    read_program(name, *node, fmt::format("[nodes.{}]", name), deployment);
  }
  move_jobs(deployment);
  if (!source.command.empty()) {
    deployment.programs.push_back(clients_running(source.command, source.directory));
  }
  if (deployment.programs.empty()) test_last_cluster_alone(deployment);
  if (deployment.programs.empty()) {
    refuse(whole_file, "the file names no program to test", "add [app] with a command");
  }
  announce_servers(deployment, !source.command.empty());
  give_client_files(deployment);
  for (NodeGroup& program : deployment.programs) {
    set_variables(program.environment, {source.environment.begin(), source.environment.end()});
  }
  check_names(deployment);
  load_images(deployment);
}

}  // namespace lockstep::deployment
