#include "cli/scaffold/in_process_tests.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "cli/scaffold/frameworks.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep::drafting {
namespace {

/// A search for races takes a few seconds for each.
constexpr std::size_t most_drafted_requests = 30;

struct ClientFile {
  std::size_t requests = 0;
  std::string path;

  auto operator<=>(const ClientFile&) const = default;
};

std::size_t count_calls(std::string_view text, std::initializer_list<std::string_view> calls) {
  std::size_t count = 0;
  for (const std::string_view call : calls) {
    for (std::size_t at = text.find(call); at != std::string_view::npos;
         at = text.find(call, at + 1))
      ++count;
  }
  return count;
}

/// The files with the fewest requests come first, because together they reach the most endpoints.
HttpTests suite_of(std::vector<ClientFile> files, Words& chosen) {
  std::ranges::sort(files);
  std::size_t requests = 0;
  for (const ClientFile& file : files) {
    requests += file.requests;
    if (chosen.empty() || requests <= most_drafted_requests) chosen.push_back(file.path);
  }
  std::ranges::sort(chosen);
  return {.files = chosen.size(), .all_files = files.size(), .is_in_process = true};
}

std::string command_with(const std::string& runner, Words arguments) {
  for (std::string& argument : arguments) argument = shell_path(argument);
  return fmt::format("{} {}", runner, fmt::join(arguments, " "));
}

bool has_python_test_client(const ProjectTree& tree) {
  return std::ranges::any_of(tree.files(), [&](const std::string& file) {
    return file.ends_with(".py") && belongs_to_tests(file) &&
           has_any(tree.text(file),
                   {"django.test", "rest_framework.test", "django_db", "TestClient", "test_client(",
                    "ASGITransport", "WSGITransport"});
  });
}

/// pytest also runs Django's tests if the project has set that up.
void add_python_clients(const ProjectTree& tree, std::vector<HttpTests>& suites) {
  std::vector<ClientFile> files;
  for (const std::string& file : tree.files()) {
    if (!is_python_test(file)) continue;
    const std::string text = tree.text(file);
    const std::size_t writes =
        count_calls(text, {"lient.post(", "lient.put(", "lient.patch(", "lient.delete("});
    if (writes > 0) files.push_back({writes + count_calls(text, {"lient.get("}), file});
  }
  if (files.empty() || !has_python_test_client(tree)) return;
  Words chosen;
  HttpTests tests = suite_of(files, chosen);
  const bool has_pytest =
      !installed_tool(tree, "pytest").empty() &&
      (virtual_environment(tree).empty() || has_part(installed_tool(tree, "pytest"), "/"));
  const bool configures_pytest = std::ranges::any_of(
      Words{"pytest.ini", "pyproject.toml", "setup.cfg", "tox.ini"},
      [&](const auto& file) { return has_part(tree.text(file), "DJANGO_SETTINGS_MODULE"); });
  if (tree.has("manage.py") && !(has_pytest && configures_pytest)) {
    for (std::string& file : chosen) {
      file.resize(file.size() - std::string_view(".py").size());
      std::ranges::replace(file, '/', '.');
    }
    tests.command = command_with(python_of(tree) + " manage.py test", chosen);
  } else {
    tests.command = command_with(python_of(tree) + " -m pytest", chosen);
    if (!has_pytest) tests.missing_tool = "pytest";
  }
  suites.push_back(std::move(tests));
}

/// A script that names its own tests would run them beside the chosen ones, so they are left out.
std::string npm_command_for(const ProjectTree& tree, const std::string& name, const Words& files) {
  const Variables scripts = npm_scripts(tree);
  const std::string& script = *deployment::value_in(scripts, name);
  const Words words = deployment::split_at(script, ' ');
  Words rest;
  for (const std::string& word : words) {
    const std::string path(deployment::stripped(word, "'\""));
    const bool is_of_option =
        !rest.empty() && rest.back().starts_with('-') && std::ranges::count(tree.files(), path) > 0;
    const bool names_tests =
        belongs_to_tests(path + "/") && (tree.has(path) || has_part(path, "*"));
    if (rest.empty() || is_of_option || !names_tests) rest.push_back(word);
  }
  if (rest == words || has_any(script, {"&", ";", "|"}))
    return command_with(fmt::format("npm run {} --", shell_word(name)), files);
  return with_path("node_modules/.bin", command_with(fmt::to_string(fmt::join(rest, " ")), files));
}

void add_supertest(const ProjectTree& tree, std::vector<HttpTests>& suites) {
  std::vector<ClientFile> files;
  for (const std::string& file : tree.files()) {
    const auto has_ending = [&](const char* ending) { return file.ends_with(ending); };
    if (!belongs_to_tests(file) ||
        std::ranges::none_of(std::array{".js", ".mjs", ".cjs", ".ts"}, has_ending))
      continue;
    const std::string text = tree.text(file);
    const std::size_t writes = count_calls(text, {".post(", ".put(", ".patch(", ".delete("});
    if (writes > 0 && has_part(text, "supertest") && !has_any(text, {"//localhost", "//127.0.0.1"}))
      files.push_back({writes + count_calls(text, {".get("}), file});
  }
  const std::string script =
      files.empty() ? "" : npm_test_script(npm_scripts(tree), parent_of(files.front().path));
  if (script.empty()) return;
  Words chosen;
  HttpTests tests = suite_of(files, chosen);
  tests.command = "npm run " + shell_word(script);
  if (tests.files < tests.all_files) tests.command = npm_command_for(tree, script, chosen);
  if (installed_tool(tree, "npm").empty()) tests.missing_tool = "npm";
  suites.push_back(std::move(tests));
}

/// Without such a variable, the tests usually fall back to SQLite, where their fixtures are unseen.
Words database_variables_of_tests(const ProjectTree& tree) {
  static const std::regex variable(
      R"(env[\w.]*[ (\["']*\b((?:\w*_)?(?:DATABASE|DB)_(?:URL|URI|DSN))\b)");
  Words names;
  for (const std::string& file : tree.files()) {
    if (!belongs_to_tests(file) || !has_any(name_of(file) + "/", {".py/", "js/", ".ts/"})) continue;
    std::string text = tree.text(file);
    for (std::size_t at = text.find("(\n"); at != std::string::npos; at = text.find("(\n", at))
      text.erase(++at, 1);  // A long call has its argument in the next line.
    for (const Words& match : matches_in(text, "env", variable))
      deployment::add_once(names, match.front());
  }
  return names;
}

}  // namespace

void add_in_process_tests(const ProjectTree& tree, std::vector<HttpTests>& suites) {
  const std::size_t first = suites.size();
  add_python_clients(tree, suites);
  add_supertest(tree, suites);
  for (std::size_t i = first; i < suites.size(); ++i)
    suites[i].database_variables = database_variables_of_tests(tree);
}

}  // namespace lockstep::drafting
