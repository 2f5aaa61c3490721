#include "programs/deployment/read_groups.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "core/suggest.hpp"
#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/env_file.hpp"
#include "programs/deployment/service_kinds.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/command.hpp"
#include "programs/workers/service.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t most_replicas = 99;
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

Variables environment_of(const Fields& fields, const std::string& directory) {
  Variables all;
  for (const std::string& name : fields.texts("env_file")) {
    const FileResult<Variables> read =
        read_file(existing_path(fields, "env_file", name, directory))
            .and_then([](const std::string& bytes) {
              return parse_env_file(decode_text(bytes).value_or(bytes));
            });
    if (!read) {
      refuse(fields.place("env_file"),
             fmt::format("{}:{}: {}", name, read.error().at.line, read.error().text));
    }
    set_variables(all, *read);
  }
  set_variables(all, fields.variables("env"));
  return all;
}

NodeGroup read_common(const std::string& name, const Fields& fields, const std::string& directory) {
  NodeGroup group{.name = name,
                  .place = fields.place(),
                  .command = fields.text("command"),
                  .replicas = fields.number("replicas", 1, most_replicas, 1),
                  .directory = directory,
                  .environment = environment_of(fields, directory),
                  .depends_on = fields.texts("depends_on")};
  if (fields.has("command") && stripped(group.command).empty()) {
    refuse(fields.place("command"), "the command is empty");
  }
  if (fields.has("directory")) {
    group.directory = existing_path(fields, "directory", fields.text("directory"), directory);
  }
  if (const toml::node* ready = fields.find("ready")) {
    const Fields signs(*ready, "ready", {"port", "says"});
    group.ready = {signs.port("port"), signs.text("says")};
  }
  return group;
}

NodeGroup read_program(const std::string& name, const toml::node& node, const std::string& title,
                       const std::string& directory) {
  const Fields fields(
      node, title,
      {"command", "replicas", "env", "env_file", "ready", "prepare", "depends_on", "directory"});
  fields.one_of({"command"});
  NodeGroup group = read_common(name, fields, directory);
  group.prepare = fields.texts("prepare");
  return group;
}

const ServiceKind* kind_named(const std::string& name, const Place& place) {
  const ServiceKind* const kind = find_service_kind(name);
  if (kind == nullptr) {
    std::vector<std::string> known;
    for (const ServiceKind& one : service_kinds()) known.push_back(one.names.front());
    refuse(place, fmt::format("there is no kind of service \"{}\"", name),
           suggest(name, known) + " (any other server needs a command)");
  }
  if (const std::string missing = missing_program(*kind); !missing.empty()) {
    refuse(place, fmt::format("the service {} needs {}, which is not installed", name, missing),
           "install it: apt-get install " + kind->packages);
  }
  return kind;
}

void read_tls(const toml::node& node, NodeGroup& service) {
  const Fields tls(node, "tls", {"cert", "key"});
  if (service.kind->with_tls.empty()) {
    refuse(tls.place(), fmt::format("Lockstep cannot start {} with TLS", service.kind->names[0]),
           "start the server with a command of your own");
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
    const Fields fields(
        node, title + ", which has a command,",
        {"command", "replicas", "env", "env_file", "ready", "depends_on", "directory"});
    NodeGroup service = read_common(name, fields, directory);
    service.access.port = service.ready.port;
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
    refuse(fields.place("init"), "only an SQL database takes init",
           "use prepare in [app] to run a command");
  }
  for (const std::string& file : fields.texts("init")) {
    service.init_files.push_back(existing_path(fields, "init", file, directory));
  }
  return service;
}

/// "postgres", "redis:5", or the command of a server.
NodeGroup service_of_option(const std::string& text, const std::string& directory) {
  const Result<workers::Service> parsed = workers::parse_service(text);
  if (!parsed) refuse(whole_file, "--service: " + parsed.error().text);
  NodeGroup service{
      .name = parsed->name, .place = whole_file, .replicas = parsed->count, .directory = directory};
  if (parsed->command.empty() || find_service_kind(text) != nullptr) {
    service.kind = kind_named(service.name, whole_file);
  } else {
    service.command = text;
  }
  return service;
}

/// The entries of [services] or [nodes], in the order of the file.
std::vector<std::pair<std::string, const toml::node*>> entries_of(const Fields& file,
                                                                  std::string_view key) {
  std::vector<std::pair<std::string, const toml::node*>> entries;
  const toml::node* const node = file.find(key);
  if (node == nullptr) return entries;
  if (!node->is_table()) refuse(file.place(key), fmt::format("write [{}] as a table", key));
  for (const auto& [name, value] : *node->as_table()) entries.emplace_back(name.str(), &value);
  std::ranges::sort(entries, {}, [](const auto& entry) { return entry.second->source().begin; });
  return entries;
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

/// A group may depend only on those above it, which rules out cycles.
void check_names(const Deployment& deployment) {
  std::vector<std::string> earlier;
  for (const auto* groups : {&deployment.services, &deployment.programs}) {
    for (const NodeGroup& group : *groups) {
      check_name(group, earlier);
      if (earlier.size() == most_groups) {
        refuse(group.place, fmt::format("a deployment has at most {} groups", most_groups));
      }
      for (const std::string& name : group.depends_on) {
        if (std::ranges::count(earlier, name) > 0) continue;
        refuse(group.place,
               fmt::format("{} depends on \"{}\", which is no group above it", group.name, name),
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

}  // namespace

void read_groups(const Fields& file, const DeploymentSource& source, Deployment& deployment) {
  for (const auto& [name, node] : entries_of(file, "services")) {
    deployment.services.push_back(read_service(name, *node, source.directory));
  }
  std::istringstream options(source.services);
  for (std::string text; std::getline(options, text);) {
    if (text != "none") deployment.services.push_back(service_of_option(text, source.directory));
  }
  if (const toml::node* app = file.find("app")) {
    deployment.programs.push_back(read_program("app", *app, "[app]", source.directory));
  }
  for (const auto& [name, node] : entries_of(file, "nodes")) {
    deployment.programs.push_back(
        read_program(name, *node, fmt::format("[nodes.{}]", name), source.directory));
  }
  if (deployment.programs.empty()) {
    refuse(whole_file, "the file names no program to test", "add [app] with a command");
  }
  for (NodeGroup& program : deployment.programs) {
    set_variables(program.environment, overriding_variables(source.environment));
  }
  check_names(deployment);
}

}  // namespace lockstep::deployment
