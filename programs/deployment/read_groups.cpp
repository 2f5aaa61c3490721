#include "programs/deployment/read_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <span>
#include <sstream>

#include "core/suggest.hpp"
#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/connection_urls.hpp"
#include "programs/deployment/env_file.hpp"
#include "programs/deployment/read_cluster.hpp"
#include "programs/deployment/service_kinds.hpp"
#include "programs/deployment/service_option.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/command.hpp"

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

NodeGroup read_common(const std::string& name, const Fields& fields, const std::string& directory) {
  NodeGroup group{.name = name,
                  .place = fields.place(),
                  .command = fields.text("command"),
                  .replicas = fields.number("replicas", 1, most_replicas, 1),
                  .directory = directory,
                  .depends_on = fields.texts("depends_on")};
  add_environment(fields, directory, group);
  if (fields.has("command") && stripped(group.command).empty()) {
    refuse(fields.place("command"), "the command is empty");
  }
  if (fields.has("directory")) {
    group.directory = existing_path(fields, "directory", fields.text("directory"), directory);
  }
  if (const toml::node* ready = fields.find("ready")) {
    const Fields signs(*ready, "ready", {"port", "says", "matches"});
    group.ready = {signs.port("port"), signs.text("says")};
    for (const std::string& pattern : signs.texts("matches")) {
      group.ready.matches.push_back(read_regex(signs, "matches", pattern));
    }
  }
  return group;
}

NodeGroup read_program(const std::string& name, const toml::node& node, const std::string& title,
                       const std::string& directory) {
  std::vector<std::string> keys{"command", "replicas",   "env",       "env_file", "ready",
                                "prepare", "depends_on", "directory", "cluster"};
  keys.insert(keys.end(), cluster_keys.begin(), cluster_keys.end());
  const Fields fields(node, title, keys);
  fields.one_of({"command"});
  NodeGroup group = read_common(name, fields, directory);
  group.prepare = fields.texts("prepare");
  read_program_cluster(fields, group);
  return group;
}

void read_tls(const toml::node& node, NodeGroup& service) {
  const Fields tls(node, "tls", {"cert", "key"});
  if (service.kind->with_tls.empty()) {
    refuse(tls.place(), fmt::format("Lockstep cannot start {} with TLS", service.kind->names[0]),
           "start the server with your own command");
  }
  service.access.certificate =
      existing_path(tls, "cert", tls.text(tls.one_of({"cert"})), service.directory);
  service.access.key = existing_path(tls, "key", tls.text(tls.one_of({"key"})), service.directory);
}

NodeGroup read_service(const std::string& name, const toml::node& node,
                       const std::string& directory) {
  if (const auto* kind = node.as_string()) {
    const Place place = place_in_file(node);
    return {.name = name,
            .place = place,
            .kind = kind_named(kind->get(), place),
            .directory = directory};
  }
  const std::string title = "the service " + name;
  const bool has_command = node.is_table() && node.as_table()->contains("command");
  if (has_command) {
    std::vector<std::string> keys{"command",    "replicas",  "env",     "env_file", "ready",
                                  "depends_on", "directory", "restart", "prepare"};
    keys.insert(keys.end(), cluster_keys.begin(), cluster_keys.end());
    const Fields fields(node, title + ", which has a command,", keys);
    NodeGroup service = read_common(name, fields, directory);
    read_service_cluster(fields, service);
    // A node of a cluster must never reach another node through its own localhost.
    if (!service.cluster) service.access.port = service.ready.port;
    return service;
  }
  const Fields fields(node, title,
                      {"kind", "command", "replicas", "init", "args", "env", "env_file", "port",
                       "user", "password", "database", "hosts", "tls"});
  NodeGroup service = read_common(name, fields, directory);
  service.kind = kind_named(fields.text(fields.one_of({"kind", "command"})), fields.place("kind"));
  service.arguments = fields.texts("args");
  const toml::node* const database = fields.find("database");
  service.access = {.port = fields.port("port"),
                    .user = fields.text("user"),
                    .password = fields.text("password"),
                    .database = database != nullptr ? scalar_text(*database).value_or("") : "",
                    .aliases = fields.texts("hosts")};
  if (const toml::node* tls = fields.find("tls")) read_tls(*tls, service);
  if (fields.has("init") && service.kind->init.empty()) {
    refuse(fields.place("init"), "init applies only to SQL databases",
           "use prepare in [app] to run a command");
  }
  for (const std::string& file : fields.texts("init")) {
    service.init_files.push_back(existing_path(fields, "init", file, directory));
  }
  return service;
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
  if (std::ranges::count(earlier, group.name) > 0 ||
      is_any_of(group.name, {"load", "check", "monitor", "resource", "localhost"})) {
    refuse(group.place, fmt::format("the name \"{}\" is already in use", group.name));
  }
}

void add_service_entry(const std::string& name, const toml::node& node, Deployment& deployment);

/// Adds the groups of a named cluster, and returns its main group.
NodeGroup& add_cluster(const ClusterChoice& choice, const std::string& name, const Place& place,
                       Deployment& deployment) {
  const ClusterKind& kind = *choice.kind;
  check_name({.name = name, .place = place}, {});
  const std::int64_t size =
      choice.size.empty() ? 0 : cluster_size(choice.size, kind.fewest_replicas, place);
  for (const std::string& program : kind.programs) {
    if (is_installed(program)) continue;
    refuse(place,
           fmt::format("the cluster {} needs {}, which is not installed", kind.name, program),
           "install it: " + kind.install);
  }
  const toml::parse_result file = toml::parse(cluster_text(kind, name));
  if (!file) refuse(place, fmt::format("the name \"{}\" is already in use", name));
  const auto earlier = std::ssize(deployment.services);
  for (const auto& [group, node] : entries_of(*file["cluster"]["services"].as_table())) {
    add_service_entry(group, *node, deployment);
  }
  const std::span added(deployment.services.begin() + earlier, deployment.services.end());
  for (NodeGroup& group : added) group.place = place;
  NodeGroup& main = *std::ranges::find(added, name, &NodeGroup::name);
  if (size > 0) main.replicas = size;
  return main;
}

/// An entry of [services] is one group, or all groups of a named cluster.
void add_service_entry(const std::string& name, const toml::node& node, Deployment& deployment) {
  const toml::node* const kind = node.is_table() ? node.as_table()->get("kind") : &node;
  const auto choice =
      parse_cluster_choice(kind != nullptr ? scalar_text(*kind).value_or("") : std::string());
  if (!choice) {
    deployment.services.push_back(read_service(name, node, deployment.directory));
    return;
  }
  NodeGroup& main = add_cluster(*choice, name, place_in_file(*kind), deployment);
  if (!node.is_table()) return;
  const Fields fields(node, "the cluster " + name, {"kind", "replicas", "args", "env", "env_file"});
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

Variables overriding_variables(const std::string& text) {
  Variables all;
  for (const std::string& word : workers::split_command(text)) {
    const std::size_t equals = word.find('=');
    if (equals == 0 || equals == std::string::npos) {
      refuse(whole_file, fmt::format("the setting env takes NAME=value, not \"{}\"", word));
    }
    all.emplace_back(word.substr(0, equals), word.substr(equals + 1));
  }
  return all;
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
                              last.kind == nullptr && last.prepare.empty() &&
                              last.restart == RestartPolicy::on_failure;
  if (!can_be_program) return;
  deployment.programs.push_back(std::move(last));
  deployment.services.pop_back();
}

}  // namespace

Deployment worker_deployment(const std::string& command, const std::string& service) {
  Deployment deployment{.directory = {}, .programs = {clients_running(command, {})}};
  deployment.programs.front().is_verbatim = true;
  if (service != "none") deployment.services.push_back(service_of_worker(service));
  announce_servers(deployment, true);
  complete_access(deployment);
  return deployment;
}

void read_groups(const Fields& file, const DeploymentSource& source, Deployment& deployment) {
  for (const auto& [name, node] : entries_of(file, "services")) {
    add_service_entry(name, *node, deployment);
  }
  std::istringstream options(source.services);
  for (std::string text; std::getline(options, text);) {
    if (const std::optional<ClusterChoice> choice = parse_cluster_choice(text)) {
      add_cluster(*choice, choice->kind->main_group, whole_file, deployment);
    } else if (text != "none") {
      deployment.services.push_back(service_of_option(text, source.directory));
    }
  }
  if (const toml::node* app = file.find("app")) {
    deployment.programs.push_back(read_program("app", *app, "[app]", source.directory));
  }
  for (const auto& [name, node] : entries_of(file, "nodes")) {
    deployment.programs.push_back(
        read_program(name, *node, fmt::format("[nodes.{}]", name), source.directory));
  }
  if (!source.command.empty()) {
    deployment.programs.push_back(clients_running(source.command, source.directory));
  }
  if (deployment.programs.empty()) test_last_cluster_alone(deployment);
  if (deployment.programs.empty()) {
    refuse(whole_file, "the file names no program to test", "add [app] with a command");
  }
  announce_servers(deployment, !source.command.empty());
  for (NodeGroup& program : deployment.programs) {
    set_variables(program.environment, overriding_variables(source.environment));
  }
  check_names(deployment);
}

}  // namespace lockstep::deployment
