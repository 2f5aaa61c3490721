#include "programs/deployment/config/compose/compose_service.hpp"

#include <fmt/format.h>

#include "formats/text/shell_word.hpp"
#include "programs/deployment/config/compose/compose_merge.hpp"
#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

using Json = nlohmann::json;

/// Each key is removed when it is read, so those that remain are the ignored ones.
class ComposeKeys {
 public:
  explicit ComposeKeys(Json keys) : keys_(std::move(keys)) {}

  /// A path such as "/deploy/replicas". Returns null if there is no such key.
  Json take(const std::string& path) {
    const Json::json_pointer pointer(path);
    if (!keys_.contains(pointer)) return {};
    Json value = std::move(keys_[pointer]);
    keys_[pointer.parent_pointer()].erase(pointer.back());
    return value;
  }
  std::string take_text(const std::string& path) {
    const Json value = take(path);
    return value.is_null() ? "" : value.get<std::string>();
  }

  Words remaining() const {
    Words names;
    for (const auto& entry : keys_.items()) {
      if (!entry.value().is_object() || !is_any_of(entry.key(), {"deploy", "healthcheck"})) {
        if (!entry.key().starts_with("x-")) names.push_back(entry.key());
        continue;
      }
      for (const auto& inner : entry.value().items())
        names.push_back(entry.key() + "." + inner.key());
    }
    return names;
  }

 private:
  Json keys_;
};

bool is_compose_true(const std::string& word) {
  return is_any_of(in_upper_case(word), {"TRUE", "YES", "Y", "ON"});
}

void read_compose_build(ComposeKeys& keys, const ComposeContext& context, ComposeService& service) {
  const Json build = keys.take("/build");
  if (build.is_null()) return;
  service.build_context = build.value("context", context.directory.string());
  service.dockerfile =
      std::filesystem::path(service.build_context) / build.value("dockerfile", "Dockerfile");
  service.build_target = build.value("target", "");
  if (service.image.empty()) service.image = context.project + "-" + service.name;
}

void read_compose_variables(ComposeKeys& keys, const ComposeContext& context,
                            const VariableScope& scope, ComposeService& service) {
  Variables own;
  Words unset;
  const Json environment = keys.take("/environment");
  for (const auto& entry : environment.items()) {
    const std::string* const outer = value_in(scope.known, entry.key());
    if (entry.value().is_null() && outer == nullptr) {
      unset.push_back(entry.key());
    } else {
      own.emplace_back(entry.key(),
                       entry.value().is_null() ? *outer : entry.value().get<std::string>());
    }
  }
  for (const Json& file : keys.take("/env_file")) {
    std::error_code absent;
    const std::string path = file.at("path");
    if (!is_compose_true(file.value("required", "true")) && !std::filesystem::exists(path, absent))
      continue;
    VariableScope known = scope;
    known.is_raw = file.value("format", "") == "raw";
    known.known.insert(known.known.end(), own.begin(), own.end());
    known.known.insert(known.known.end(), service.environment.begin(), service.environment.end());
    set_variables(service.environment, context.read_env_file(path, known));
  }
  set_variables(service.environment, own);
  std::erase_if(service.environment, [&](const auto& variable) {
    return std::ranges::count(unset, variable.first) > 0;
  });
}

void read_compose_health(ComposeKeys& keys, ComposeService& service) {
  const Json test = keys.take("/healthcheck/test");
  if (is_compose_true(keys.take_text("/healthcheck/disable"))) return;
  service.inherits_health_check = test.empty();
  if (test.empty()) return;
  service.health_check =
      test.is_string() ? test.get<std::string>() : health_command(test.get<Words>());
}

void read_compose_mounts(ComposeKeys& keys, const ComposeContext& context,
                         ComposeService& service) {
  using Kind = programs::Mount::Kind;
  for (const Json& volume : keys.take("/volumes"))
    service.mounts.push_back(mount_of_volume(volume));
  for (const std::string place : keys.take("/tmpfs")) {
    const Json volume = volume_in_long_syntax(split_once(place, ':').first, "/");
    service.mounts.push_back({Kind::memory, "", volume.at("target")});
  }
  for (const std::string section : {"secrets", "configs"}) {
    const Json files = keys.take("/" + section);
    for (const auto& entry : files.items()) {
      const std::string name = entry.value();
      const Json& source = context.whole.at(section).at(name);
      if (source.contains("file"))
        service.mounts.push_back({Kind::bind, source["file"], entry.key(), true});
      if (!source.contains("file"))
        service.ignored_keys.push_back(fmt::format("{}.{}", section, name));
    }
  }
}

void read_compose_names(ComposeKeys& keys, const ComposeContext& context, ComposeService& service) {
  for (const char* key : {"/container_name", "/hostname"}) {
    if (const std::string name = keys.take_text(key); !name.empty())
      add_once(service.aliases, name);
  }
  const Json networks = keys.take("/networks");
  if (!networks.empty()) service.ignored_keys.emplace_back("networks (except aliases)");
  for (const Json& network : networks) {
    for (const std::string& alias :
         network.is_object() ? network.value("aliases", Words()) : Words())
      add_once(service.aliases, alias);
  }
  for (const std::string link : keys.take("/links")) {
    const std::string other = split_once(link, ':').first;
    if (value_in(service.depends_on, other) == nullptr)
      service.depends_on.emplace_back(other, "service_started");
  }
  // Each node has its own network, so only the implied dependency of this key is kept.
  const std::string mode = context.whole.at("services").at(service.name).value("network_mode", "");
  if (const auto [kind, other] = split_once(mode, ':');
      kind == "service" && value_in(service.depends_on, other) == nullptr)
    service.depends_on.emplace_back(other, "service_started");
  for (const Json& other : context.whole.at("services")) {
    for (const std::string& link : other.value("links", Words())) {
      const auto [name, alias] = split_once(link, ':');
      if (name == service.name && !alias.empty()) add_once(service.aliases, alias);
    }
  }
}

}  // namespace

std::string health_command(Words test) {
  if (test.empty()) return "";
  if (test.front() == "CMD") std::ranges::transform(test, test.begin(), shell_word);
  return fmt::format("{}", fmt::join(test.begin() + 1, test.end(), " "));
}

programs::Mount mount_of_volume(const Json& volume) {
  using Kind = programs::Mount::Kind;
  const std::string type = volume.value("type", "");
  const Kind other = type == "tmpfs" ? Kind::memory : Kind::volume;
  return {type == "bind" ? Kind::bind : other, volume.value("source", ""), volume.at("target"),
          is_compose_true(volume.value("read_only", ""))};
}

ComposeService read_compose_service(const std::string& name, const ComposeContext& context,
                                    const VariableScope& scope) {
  ComposeKeys keys(context.whole.at("services").at(name));
  ComposeService service{.name = name,
                         .image = keys.take_text("/image"),
                         .user = keys.take_text("/user"),
                         .working_directory = keys.take_text("/working_dir")};
  keys.take("/profiles");
  service.has_init = is_compose_true(keys.take_text("/init"));
  read_compose_health(keys, service);
  read_compose_build(keys, context, service);
  if (service.image.empty())
    refuse(whole_file, fmt::format("the Compose service {} has no image and no build", name));
  if (const Json words = keys.take("/entrypoint"); !words.is_null()) {
    service.entrypoint = words.get<Words>();
    if (service.entrypoint == Words{""}) service.entrypoint = Words();
  }
  if (const Json words = keys.take("/command"); !words.is_null())
    service.command = words.get<Words>();
  read_compose_variables(keys, context, scope, service);
  for (const char* key : {"/ports", "/expose"}) {
    for (const std::string port : keys.take(key)) {
      if (const auto number = number_in<std::uint16_t>(port)) service.ports.push_back(*number);
    }
  }
  const Json dependencies = keys.take("/depends_on");
  for (const auto& entry : dependencies.items()) {
    const std::string usual = "service_started";
    service.depends_on.emplace_back(
        entry.key(), entry.value().is_null() ? usual : entry.value().value("condition", usual));
  }
  for (const char* key : {"/scale", "/deploy/replicas"})
    service.replicas = number_in<std::int64_t>(keys.take_text(key)).value_or(service.replicas);
  read_compose_mounts(keys, context, service);
  read_compose_names(keys, context, service);
  std::ranges::move(keys.remaining(), std::back_inserter(service.ignored_keys));
  return service;
}

}  // namespace lockstep::deployment
