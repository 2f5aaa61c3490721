#include "programs/deployment/config/compose/compose_merge.hpp"

#include <cstdlib>

#include "formats/text/split_command.hpp"
#include "programs/deployment/config/compose/compose_yaml.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

using Json = nlohmann::json;
using Directory = std::filesystem::path;

std::string absolute_in(const Directory& directory, std::string path) {
  const char* const home = std::getenv("HOME");
  if ((path == "~" || path.starts_with("~/")) && home != nullptr) path.replace(0, 1, home);
  std::string absolute = (directory / path).lexically_normal();
  if (absolute.size() > 1 && absolute.ends_with('/')) absolute.pop_back();
  return absolute;
}

Json as_list(const Json& value) {
  return value.is_array() ? value : Json::array({value});
}

/// ["A=1", "B"] becomes {"A": "1", "B": null}.
Json as_map(const Json& value, const Directory&) {
  if (!value.is_array()) return value;
  Json map = Json::object();
  for (const std::string item : value) {
    const auto [name, text] = split_once(item, '=');
    map[name] = has_part(item, "=") ? Json(text) : Json();
  }
  return map;
}

Json as_words(const Json& value, const Directory&) {
  return value.is_string() ? Json(split_command(value.get<std::string>())) : value;
}

Json long_build(const Json& value, const Directory& directory) {
  Json build = value.is_string() ? Json::object({{"context", value}}) : value;
  const std::string context = build.value("context", "");
  if (!context.empty() && !has_part(context, "://"))
    build["context"] = absolute_in(directory, context);
  return build;
}

Json long_env_files(const Json& value, const Directory& directory) {
  Json files = as_list(value);
  for (Json& file : files) {
    if (file.is_string()) file = Json::object({{"path", file}});
    file["path"] = absolute_in(directory, file.at("path"));
  }
  return files;
}

/// Only the TCP ports inside the container matter. Of a range, the first one is kept.
Json target_ports(const Json& value, const Directory&) {
  Json ports = Json::array();
  for (const Json& port : as_list(value)) {
    const std::string text = port.is_string() ? port.get<std::string>()
                                              : port.at("target").get<std::string>() + "/" +
                                                    port.value("protocol", "tcp");
    const std::string inner = text.substr(text.rfind(':') + 1);
    if (!inner.ends_with("/udp")) ports.push_back(inner.substr(0, inner.find_first_of("/-")));
  }
  return ports;
}

Json volumes_by_target(const Json& value, const Directory& directory) {
  Json volumes = Json::object();
  for (const Json& item : as_list(value)) {
    const Json volume = volume_in_long_syntax(item, directory);
    volumes[volume.at("target").get<std::string>()] = volume;
  }
  return volumes;
}

/// Secrets and configs become {target: name}.
Json files_by_target(const Json& value, const Directory& usual_place) {
  Json files = Json::object();
  for (const Json& file : as_list(value)) {
    const std::string name = file.is_string() ? file : file.at("source");
    files[absolute_in(usual_place, file.is_string() ? name : file.value("target", name))] = name;
  }
  return files;
}

bool is_replacement(const Json& value) {
  return value.is_object() && value.contains(replacement_key);
}

}  // namespace

Json volume_in_long_syntax(const Json& volume, const Directory& directory) {
  Json result = volume;
  if (volume.is_string()) {
    Words parts = split_at(volume.get<std::string>(), ':');
    if (parts.size() == 1) parts.insert(parts.begin(), "");
    const bool is_path = parts[0].find_first_of("./~") == 0;
    result = {{"type", is_path ? "bind" : "volume"}, {"source", parts[0]}, {"target", parts[1]}};
    if (parts.size() > 2 && has_part("," + parts[2] + ",", ",ro,")) result["read_only"] = "true";
  }
  if (result.value("type", "") == "bind")
    result["source"] = absolute_in(directory, result.at("source"));
  result["target"] = absolute_in("/", result.at("target"));
  return result;
}

void normalize_service(Json& service, const Directory& directory) {
  const auto normalize = [&service](const char* key, auto convert, const Directory& base) {
    if (!service.contains(key)) return;
    Json& value = is_replacement(service[key]) ? service[key][replacement_key] : service[key];
    if (!value.is_null()) value = convert(value, base);
  };
  for (const char* key : {"environment", "depends_on", "networks"})
    normalize(key, as_map, directory);
  for (const char* key : {"command", "entrypoint"}) normalize(key, as_words, directory);
  for (const char* key : {"ports", "expose"}) normalize(key, target_ports, directory);
  normalize("tmpfs", [](const Json& value, const Directory&) { return as_list(value); }, directory);
  normalize("build", long_build, directory);
  normalize("env_file", long_env_files, directory);
  normalize("volumes", volumes_by_target, directory);
  normalize("secrets", files_by_target, "/run/secrets");
  normalize("configs", files_by_target, "/");
}

void merge_compose(Json& base, const Json& later) {
  if (!base.is_object()) base = Json::object();
  for (const auto& member : later.items()) {
    const std::string& key = member.key();
    const Json& value = member.value();
    if (is_replacement(value)) {
      base[key] = value[replacement_key];
      if (base[key].is_null()) base.erase(key);
    } else if (value.is_object()) {
      merge_compose(base[key], value);
    } else if (value.is_array() && base[key].is_array() &&
               !is_any_of(key, {"command", "entrypoint", "test"})) {
      base[key].insert(base[key].end(), value.begin(), value.end());
    } else if (!value.is_null() || !base[key].is_object()) {
      base[key] = value;
    }
  }
}

}  // namespace lockstep::deployment
