#include "programs/deployment/config/compose/compose_project.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>

#include "formats/history/detect.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/config/compose/compose_merge.hpp"
#include "programs/deployment/config/compose/compose_service.hpp"
#include "programs/deployment/config/compose/compose_yaml.hpp"
#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

/// Cycles of `include` and `extends` end at these limits too.
constexpr int most_compose_reads = 500;
constexpr int deepest_extension = 16;

const Words usual_compose_names{"compose.yaml", "compose.yml", "docker-compose.yml",
                                "docker-compose.yaml"};

[[noreturn]] void refuse_compose(const fs::path& file, const FileError& error) {
  const std::string line = error.at.line == 0 ? "" : fmt::format(":{}", error.at.line);
  refuse(whole_file, fmt::format("{}{}: {}", file.filename().string(), line, error.text),
         error.advice);
}

Words texts_in(const Json& value) {
  return value.is_string() ? Words{value} : value.get<Words>();
}

class ProjectReader {
 public:
  ComposeProject read(const Words& files, Words profiles) {
    const fs::path directory = fs::path(files.front()).parent_path();
    VariableScope scope{.is_compose = true};
    for (char** variable = environ; *variable != nullptr; ++variable)
      scope.known.push_back(split_once(*variable, '='));
    add_env_file(directory / ".env", scope);
    if (const std::string* more = value_in(scope.known, "COMPOSE_PROFILES"))
      std::ranges::move(split_at(*more, ','), std::back_inserter(profiles));
    const std::string name = project_name(files, directory, scope);
    set_variables(scope.known, {{"COMPOSE_PROJECT_NAME", name}});
    project_.main_files = files;
    const Json whole = load_all(files, directory, scope, 0);
    if (!whole.contains("services") || whole["services"].empty())
      refuse_compose(files.front(), {whole_file, "this Compose file has no services"});
    const ComposeContext context{whole, name, directory,
                                 [this](const std::string& file, const VariableScope& known) {
                                   return env_file(file, known);
                                 }};
    for (const auto& entry : whole["services"].items()) {
      const Words own = entry.value().value("profiles", Words());
      if (own.empty() || std::ranges::find_first_of(own, profiles) != own.end()) {
        current_ = entry.key();
        project_.services.push_back(
            read_compose_service(entry.key(), context, scopes_.at(entry.key())));
      } else {
        project_.omissions.push_back(fmt::format(
            "{} is left out, because its profile {} is not active.", entry.key(), own.front()));
      }
    }
    if (!unset_.empty()) {
      project_.omissions.push_back(fmt::format(
          "These variables are not set, so they are empty: {}.", fmt::join(unset_, ", ")));
    }
    return std::move(project_);
  }

  /// The service that was being read.
  const std::string& current() const { return current_; }

 private:
  std::string text_of(const fs::path& file) {
    if (++reads_ > most_compose_reads)
      refuse_compose(file, {whole_file, "the project reads more than 500 files"});
    std::error_code absent;
    if (!fs::is_regular_file(file, absent))
      refuse(whole_file, file.string() + " does not exist",
             fs::exists(file.string() + ".example", absent) ? "make it from the example beside it"
                                                            : "");
    if (fs::file_size(file, absent) > 1 << 20)
      refuse_compose(file, {whole_file, "the file is larger than 1 MiB"});
    const FileResult<std::string> bytes = read_file(file);
    if (!bytes) refuse_compose(file, bytes.error());
    add_once(project_.files, file);
    return decode_text(*bytes).value_or(*bytes);
  }

  Variables env_file(const fs::path& file, const VariableScope& scope) {
    const FileResult<Variables> variables = parse_env_file(text_of(file), scope);
    if (!variables) refuse_compose(file, variables.error());
    return *variables;
  }

  /// The environment wins over the file.
  void add_env_file(const fs::path& file, VariableScope& scope) {
    std::error_code absent;
    add_once(project_.files, file);
    if (!fs::is_regular_file(file, absent)) return;
    for (const auto& variable : env_file(file, scope)) {
      if (value_in(scope.known, variable.first) == nullptr) scope.known.push_back(variable);
      project_.variables.push_back(variable);
    }
  }

  /// Returns the file's documents.
  Json load(const fs::path& file, const fs::path& directory, VariableScope& scope) {
    const std::string text = text_of(file);
    FileResult<Json> parsed = parse_compose_yaml(text, scope);
    if (!parsed) refuse_compose(file, parsed.error());
    for (const std::string& name : scope.unset) add_once(unset_, name);
    for (const auto& variable : scope.known) {
      if (has_part(text, "$" + variable.first) || has_part(text, "${" + variable.first))
        set_variables(project_.variables, {variable});
    }
    for (Json& document : *parsed) {
      if (!document.is_object())
        refuse_compose(file, {whole_file, "this Compose file has no services"});
      normalize(document, directory);
    }
    return std::move(*parsed);
  }

  /// A later document overrides an earlier one, as a later file does.
  Json load_merged(const fs::path& file, VariableScope& scope) {
    Json merged = Json::object({{"services", Json::object()}});
    for (const Json& document : load(file, file.parent_path(), scope))
      merge_compose(merged, document);
    return merged;
  }

  void normalize(Json& document, const fs::path& directory) {
    Json& services = document["services"];
    if (!services.is_object()) services = Json::object();
    for (const auto& entry : services.items()) {
      current_ = entry.key();
      normalize_service(entry.value(), directory);
    }
    for (const char* section : {"secrets", "configs"}) {
      for (Json& item : document[section]) {
        if (item.contains("file"))
          item["file"] = (directory / item["file"].get<std::string>()).lexically_normal();
      }
    }
  }

  Json extended(const Json& file, const std::string& name, const fs::path& path,
                VariableScope& scope, int depth) {
    if (!file.at("services").contains(name) || depth > deepest_extension ||
        ++extensions_ > most_compose_reads * deepest_extension)
      refuse_compose(path,
                     {whole_file, fmt::format("\"extends\" does not lead to a service {}", name)});
    Json service = file["services"][name];
    if (!service.contains("extends")) return service;
    const Json base = service["extends"].is_string()
                          ? Json::object({{"service", service["extends"]}})
                          : service["extends"];
    const fs::path other =
        base.contains("file") ? path.parent_path() / base["file"].get<std::string>() : path;
    Json merged = extended(other == path ? file : load_merged(other, scope), base.at("service"),
                           other, scope, depth + 1);
    service.erase("extends");
    merge_compose(merged, service);
    return merged;
  }

  Json load_all(const Words& files, const fs::path& directory, VariableScope scope, int depth) {
    Json whole = Json::object();
    std::vector<std::pair<std::string, Json>> documents;
    for (const std::string& path : files) {
      if (depth > deepest_extension) refuse_compose(path, {whole_file, "\"include\" has a cycle"});
      for (Json& document : load(path, directory, scope))
        documents.emplace_back(path, std::move(document));
    }
    for (const auto& [path, file] : documents) {
      for (const Json& item : file.value("include", Json::array())) {
        Words included = texts_in(item.is_object() ? item.at("path") : item);
        for (std::string& one : included) one = (directory / one).lexically_normal();
        const Json options = item.is_object() ? item : Json::object();
        const fs::path base =
            directory /
            options.value("project_directory", fs::path(included.at(0)).parent_path().string());
        VariableScope own = scope;
        for (const std::string& name : texts_in(options.value("env_file", Json(base / ".env"))))
          add_env_file(directory / name, own);
        merge_compose(whole, load_all(included, base, own, depth + 1));
      }
      Json resolved = file;
      for (const auto& entry : file["services"].items()) {
        current_ = entry.key();
        resolved["services"][entry.key()] = extended(file, entry.key(), path, scope, 0);
        scopes_.try_emplace(entry.key(), scope);
      }
      merge_compose(whole, resolved);
    }
    return whole;
  }

  /// The files are read once for this alone, because their values may use the name.
  std::string project_name(const Words& files, const fs::path& directory, VariableScope scope) {
    const std::string* const given = value_in(scope.known, "COMPOSE_PROJECT_NAME");
    std::string name = given != nullptr ? *given : directory.filename().string();
    for (const std::string& file : given != nullptr ? Words() : files) {
      FileResult<Json> documents = parse_compose_yaml(text_of(file), scope, "name");
      if (!documents) refuse_compose(file, documents.error());
      for (const std::string own : *documents) name = own.empty() ? name : own;
    }
    name = protocols::to_lower(name);
    std::erase_if(
        name, [](char c) { return !has_part("abcdefghijklmnopqrstuvwxyz0123456789_-", {&c, 1}); });
    return name.erase(0, name.find_first_not_of("_-"));
  }

  ComposeProject project_;
  std::map<std::string, VariableScope> scopes_;  // by service
  Words unset_;
  std::string current_;
  int reads_ = 0;
  int extensions_ = 0;
};

}  // namespace

std::string compose_file_in(const std::string& directory) {
  std::error_code absent;
  const auto exists = [&](const std::string& name) {
    return fs::exists(fs::path(directory) / name, absent);
  };
  const auto found = std::ranges::find_if(usual_compose_names, exists);
  return found == usual_compose_names.end() ? "" : *found;
}

FileResult<ComposeProject> read_compose_project(Words files, Words profiles) {
  std::error_code absent;
  for (std::string& file : files) file = fs::absolute(file, absent).lexically_normal();
  const fs::path first = files.at(0);
  if (std::ranges::count(usual_compose_names, first.filename().string()) > 0) {
    for (const char* name : {"compose.override.yml", "compose.override.yaml",
                             "docker-compose.override.yml", "docker-compose.override.yaml"}) {
      if (files.size() == 1 && fs::exists(first.parent_path() / name, absent))
        files.push_back(first.parent_path() / name);
    }
  }
  ProjectReader reader;
  try {
    return reader.read(files, std::move(profiles));
  } catch (const BadValue& bad) {
    return misread(bad.error);
  } catch (const std::exception&) {
    const std::string where =
        reader.current().empty() ? "" : " at or after the service " + reader.current();
    return misread(
        whole_file,
        fmt::format("{}: a value{} has the wrong form", first.filename().string(), where),
        "`docker compose config` names it");
  }
}

}  // namespace lockstep::deployment
