#include "cli/scaffold/new_project.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "backends/backend.hpp"
#include "checker/model.hpp"
#include "cli/scaffold/app_draft.hpp"
#include "cli/scaffold/workflow.hpp"
#include "engine/named_scenarios.hpp"
#include "nemesis/fault_kind.hpp"
#include "template_files.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

struct Ground {
  std::string_view name;
  std::string_view file;    // of sdk/templates/
  /// Whether `lockstep test` rates the deliberate defect as a bug. If it is only a risk, the
  /// workflow must not accept risks, or it would pass.
  bool is_bug;
};
constexpr Ground known_grounds[] = {
    {"redis", templates::lock_on_redis_cpp, true},
    {"zookeeper", templates::lock_on_zookeeper_cpp, true},
    {"etcd", templates::lock_on_etcd_cpp, false},
    {"sql", templates::lock_on_sql_cpp, false},
    {"raft", templates::lock_on_raft_cpp, false},
    {"own-server", templates::lock_on_own_server_cpp, true},
};

const Ground* find_ground(const std::string& name) {
  for (const Ground& ground : known_grounds) {
    if (ground.name == name) return &ground;
  }
  return nullptr;
}

void replace_all(std::string& text, std::string_view from, const std::string& to) {
  for (std::size_t at = text.find(from); at != std::string::npos;
       at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
}

/// "MyLock" of "my-lock".
std::string type_name(const std::string& name) {
  std::string type;
  bool upper = true;
  for (const char c : name) {
    if (c == '-') {
      upper = true;
      continue;
    }
    type += upper && c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    upper = false;
  }
  return type;
}

bool is_name(const std::string& name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return !name.empty() && name.front() >= 'a' && name.front() <= 'z' && name.back() != '-' &&
         name.find("--") == std::string::npos && std::all_of(name.begin(), name.end(), fits);
}

std::string in_snake_case(std::string name) {
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

/// "my-lock", but "class-lock" of "class": C++ and the C library use words, and these would
/// collide.
std::string name_in_code(const std::string& what, const std::string& name) {
  const std::string ending = "-" + what;
  return name.ends_with(ending) ? name : name + ending;
}

/// Whatever is built is a target of CMake, and some names of these are CMake's own.
bool is_target_of_cmake(const std::string& name) {
  constexpr std::string_view own[] = {"all",        "clean",
                                      "edit-cache", "help",
                                      "install",    "list-install-components",
                                      "package",    "package-source",
                                      "preinstall", "rebuild-cache",
                                      "test"};
  return std::ranges::find(own, name) != std::end(own);
}

bool is_taken(const std::string& what, const std::string& name) {
  if (what == "lock") return find_backend(name) != nullptr || find_named_scenario(name) != nullptr;
  if (what == "workload") return find_workload(name) != nullptr;
  if (what == "fault") return find_fault_kind(name) != nullptr;
  return what == "model" && find_model(name) != nullptr;
}

Checked<void> check_name(const std::string& what, const std::string& name) {
  if (!is_name(name)) {
    return wrong_usage(fmt::format("\"{}\" is not a valid project name", name), {},
                       "use lowercase letters, digits and '-', such as my-lock");
  }
  if (is_target_of_cmake(name)) {
    return wrong_usage(fmt::format("CMake reserves the target name \"{}\"", name), {},
                       fmt::format("use another name, such as my-{}", name));
  }
  if (is_taken(what, name)) {
    return wrong_usage(fmt::format("a {} named \"{}\" already exists", what, name), {},
                       fmt::format("use another name, such as my-{}", name));
  }
  return {};
}

/// A template with the project's names in place of those that let it be compiled as it stands.
std::string filled(std::string_view text, const std::string& what, const std::string& name) {
  const std::string snake = in_snake_case(name);
  const std::string own = name_in_code(what, name);
  std::string out(text);
  replace_all(out, "namespace my_lock", "namespace " + in_snake_case(own));
  replace_all(out, "my_lock::", in_snake_case(own) + "::");
  replace_all(out, "MyLock", type_name(own));
  if (what != "lock") {
    replace_all(out, "lockstep test --plugin build/libmy_lock.so my-lock\nlockstep_add_plugin",
                "README.md explains how to use it\nlockstep_add_plugin");
  }
  replace_all(out, "my-lock", name);
  replace_all(out, "my_lock", snake);
  return out;
}

constexpr std::string_view usual_command = "lockstep test --accept risks";

struct Sources {
  std::string_view code;
  std::string_view test;
  std::string_view project;  // its lockstep.toml; empty if it adds nothing to `lockstep test`
  std::string_view readme = templates::readme_md;
  std::string_view command = usual_command;  // of the workflow
};

std::string ci_file(const Sources& sources) {
  std::string text = with_release(std::string(templates::ci_yml));
  const auto remove_line = [&text](std::string_view part) {
    const std::size_t from = text.rfind('\n', text.find(part)) + 1;
    text.erase(from, text.find('\n', from) + 1 - from);
  };
  if (sources.project.empty()) {
    remove_line("lockstep test ");
    remove_line("lockstep-findings");
  }
  return text;
}

std::vector<OutputFile> project_of_program(const std::string& name) {
  const auto fill = [&name](std::string_view text) { return filled(text, "program", name); };
  ScenarioRequest target;
  target.lock = fill("./my_lock.py");
  return {{fill("my_lock.py"), fill(templates::worker_py)},
          {"README.md", fill(templates::worker_readme_md)},
          {github_workflow_path, github_workflow({.packages = {"python3-redis"}})},
          {".gitignore", "/out/\n/lockstep-report/\n"},
          {"lockstep.toml", text_of_target(target)}};
}

Checked<Sources> sources_of(const std::string& what, const std::string& on) {
  if (what == "workload") {
    return Sources{templates::workload_cpp, templates::workload_test_cpp,
                   templates::workload_toml};
  }
  if (what == "fault") {
    // The plan of a test has trials only for the built-in faults.
    return Sources{templates::fault_cpp, templates::fault_test_cpp, templates::fault_toml,
                   templates::readme_md,
                   "lockstep sweep lockstep.toml --faults my-lock --runs 100"};
  }
  if (what == "model") {
    return Sources{templates::model_cpp, templates::model_test_cpp, {}, templates::model_readme_md};
  }
  if (what != "lock") {
    const std::vector<std::string> known{"example", "server",   "workers", "lock",
                                         "program", "workload", "fault",   "model"};
    const std::string near = did_you_mean(what, known);
    return wrong_usage(fmt::format("there is no project template \"{}\"", what), {},
                       near.empty() ? fmt::format("use one of: {}", fmt::join(known, ", ")) : near);
  }
  const Ground* ground = find_ground(on);
  if (ground == nullptr) {
    const std::string near = did_you_mean(on, grounds());
    return wrong_usage(
        fmt::format("there is no lock template for the backend \"{}\"", on), "--on " + on,
        near.empty() ? fmt::format("use one of: {}", fmt::join(grounds(), ", ")) : near);
  }
  return Sources{ground->file, templates::lock_test_cpp, templates::lock_toml,
                 templates::lock_readme_md, ground->is_bug ? usual_command : "lockstep test"};
}

}  // namespace

std::vector<std::string> grounds() {
  std::vector<std::string> names;
  for (const Ground& ground : known_grounds) names.emplace_back(ground.name);
  return names;
}

Checked<std::vector<OutputFile>> new_project(const std::string& what, const std::string& name,
                                             const std::string& on) {
  if (const Checked<void> ok = check_name(what, name); !ok) return complain(ok.error());
  if (what == "program") return project_of_program(name);
  const Checked<Sources> sources = sources_of(what, on);
  if (!sources) return complain(sources.error());
  const auto fill = [&](std::string_view pattern) {
    std::string text(pattern);
    replace_all(text, usual_command, std::string(sources->command));
    return filled(text, what, name);
  };
  std::vector<OutputFile> files{
      {fill("my_lock.cpp"), fill(sources->code)},
      {fill("my_lock_test.cpp"), fill(sources->test)},
      {"CMakeLists.txt", fill(templates::project_cmake)},
      {"README.md", fill(sources->readme)},
      {".github/workflows/lockstep.yml", fill(ci_file(*sources))},
      {".gitignore", "/build/\n/out/\n"},
  };
  if (!sources->project.empty()) files.push_back({"lockstep.toml", fill(sources->project)});
  return files;
}

}  // namespace lockstep
