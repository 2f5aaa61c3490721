#include "cli/scaffold/http_tests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "cli/scaffold/frameworks.hpp"
#include "cli/scaffold/in_process_tests.hpp"
#include "formats/text/shell_word.hpp"
#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/config/openapi.hpp"

namespace lockstep::drafting {
namespace {

using Suites = std::vector<HttpTests>;

bool names_base_url(const std::string& variable) {
  static const std::regex name(
      "(?:.*_)?(?:(?:BASE|API|SERVER|APP|SERVICE|TARGET|TEST|BACKEND|HOST|E2E)_?UR[LI]|"
      "API_BASE|API_ENDPOINT)");
  return std::regex_match(variable, name) &&
         !has_any(variable, {"DATABASE", "DB_", "REDIS", "MONGO", "POSTGRES", "MYSQL", "AMQP"});
}

/// Notes how the text finds the server. Returns false if it has no local URL and no variable.
bool read_address(const std::string& text, HttpTests& tests) {
  static const std::regex local(R"(http://(?:localhost|127\.0\.0\.1|0\.0\.0\.0):(\d{2,5}))");
  static const std::regex variable(
      R"((\w*)(?:[Ee]nv|ENV)\w*(?:\.(\w+))?(?:\.|[(\[]["'])([A-Z][A-Z0-9_]+)\b)"
      R"((?=[^h]*https?://[^/"'`]+(/[\w/.-]*)|))");
  const std::string port = first_match(text, "http://", local);
  if (tests.port == 0) tests.port = deployment::number_in<std::uint16_t>(port).value_or(0);
  bool has_variable = false;
  for (const Words& match : matches_in(text, "nv", variable)) {
    const std::string& name = match[2];
    if (has_any(match[0], {"Set", "set"})) continue;
    if (names_base_url(name)) {
      has_variable = true;
      deployment::set_variables(tests.variables, {{name, "http://{address}" + match[3]}});
    } else if (has_any(name, {"USER", "PASSWORD", "TOKEN", "API_KEY"})) {
      deployment::add_once(tests.credentials, name);
    }
  }
  return has_variable || !port.empty();
}

std::string shell_paths(Words files) {
  for (std::string& file : files) file = shell_path(file);
  return fmt::format("{}", fmt::join(files, " "));
}

/// The test files with one of the endings, by directory.
std::map<std::string, Words> test_directories(const ProjectTree& tree, const Words& endings) {
  std::map<std::string, Words> directories;
  for (const std::string& file : tree.files()) {
    const auto has_ending = [&](const std::string& ending) { return file.ends_with(ending); };
    if (belongs_to_tests(file) && std::ranges::any_of(endings, has_ending))
      directories[parent_of(file)].push_back(file);
  }
  return directories;
}

bool has_python_client(const std::string& text) {
  return has_any(text, {"import requests", "from requests ", "import httpx", "from httpx ",
                        ", requests", ", httpx", "urllib.request", "import aiohttp"});
}

bool stays_in_python(const std::string& text) {
  return has_any(text, {"TestClient", "test_client(", "ASGITransport", "WSGITransport",
                        "(app=", "django.test", "rest_framework.test", "live_server",
                        "import responses", "requests_mock", "respx", "httpx_mock", "MockTransport",
                        "unittest.mock", "import mock", "mocker", "webtest", "httpserver"});
}

void choose_python_runner(const ProjectTree& tree, const Words& files, bool is_unittest,
                          HttpTests& tests) {
  const std::string pytest = installed_tool(tree, "pytest");
  const bool has_pytest =
      virtual_environment(tree).empty() ? !pytest.empty() : has_part(pytest, "/");
  const std::string directory = parent_of(files.front());
  const auto is_other_test = [&](const std::string& file) {
    return file.starts_with(directory + "/") && is_python_test(file) &&
           std::ranges::count(files, file) == 0;
  };
  const bool takes_directory = !directory.empty() && name_of(files.front()) != "tests.py" &&
                               std::ranges::none_of(tree.files(), is_other_test);
  if (is_unittest && !has_pytest) {
    tests.command = fmt::format("{} -m unittest {}", python_of(tree), shell_paths(files));
    return;
  }
  tests.command = fmt::format(
      "{} {}", pytest == "pytest" && has_pytest ? pytest : python_of(tree) + " -m pytest",
      takes_directory ? shell_path(directory) : shell_paths(files));
  if (!has_pytest) tests.missing_tool = "pytest";
}

/// The client and its address may be in conftest.py or in another module beside the tests.
void add_python_tests(const ProjectTree& tree, Suites& suites) {
  for (const auto& [directory, files] : test_directories(tree, {".py"})) {
    std::string shared;
    for (const std::string& file : files) {
      if (!is_python_test(file)) shared += tree.text(file) + "\n";
    }
    for (std::string above = directory; !above.empty();) {
      above = parent_of(above);
      shared += tree.text(joined(above, "conftest.py")) + "\n";
    }
    HttpTests tests;
    const bool shares_address = !stays_in_python(shared) && read_address(shared, tests);
    const bool shares_client = shares_address && has_python_client(shared);
    Words live;
    bool is_unittest = true;
    for (const std::string& file : files) {
      const std::string text = is_python_test(file) ? tree.text(file) : "";
      const bool sends = has_python_client(text) ||
                         (shares_client && has_any(text, {".get(", ".post(", ".put(", ".delete("}));
      if (!sends || stays_in_python(text) || !(read_address(text, tests) || shares_address))
        continue;
      live.push_back(file);
      is_unittest = is_unittest && has_part(text, "TestCase") && !has_part(text, "pytest");
    }
    if (live.empty()) continue;
    tests.files = live.size();
    choose_python_runner(tree, live, is_unittest, tests);
    suites.push_back(std::move(tests));
  }
}

void add_go_tests(const ProjectTree& tree, Suites& suites) {
  static const std::regex tag(R"(^go:build (\w+)\s*$)");
  for (const auto& [directory, files] : test_directories(tree, {"_test.go"})) {
    HttpTests tests;
    std::string tags;
    for (const std::string& file : files) {
      const std::string text = tree.text(file);
      HttpTests with_file = tests;
      if (has_part(text, "httptest.") || !read_address(text, with_file)) continue;
      if (with_file.variables.empty() && !has_any(text, {"http.Get(", "http.Post", ".Do(req"}))
        continue;
      tests = std::move(with_file);
      ++tests.files;
      const std::size_t at = std::min(text.find("go:build "), text.size());
      const std::string name = first_match(text.substr(at, 80), "go:build", tag);
      if (!name.empty()) tags = "-tags " + name + " ";
    }
    if (tests.files == 0) continue;
    tests.command = fmt::format("go test -count=1 {}{}", tags, shell_word("./" + directory));
    if (installed_tool(tree, "go").empty()) tests.missing_tool = "go";
    suites.push_back(std::move(tests));
  }
}

void add_npm_tests(const ProjectTree& tree, Suites& suites) {
  const Variables scripts = npm_scripts(tree);
  std::map<std::string, HttpTests> by_script;
  for (const auto& [directory, files] : test_directories(tree, {".js", ".mjs", ".cjs", ".ts"})) {
    const std::string script = npm_test_script(scripts, directory);
    if (script.empty()) continue;
    for (const std::string& file : files) {
      const std::string text = tree.text(file);
      if (has_any(text, {"fetch(", "axios", "supertest", "superagent", "undici", "http.request(",
                         "pactum", "frisby"}) &&
          !has_any(text, {"(app)", "(server)", "(app.", ".listen(", "getHttpServer", "nock", "msw",
                          ".mock(", "playwright"}) &&
          read_address(text, by_script[script]))
        ++by_script[script].files;
    }
  }
  for (auto& [script, tests] : by_script) {
    if (tests.files == 0) continue;
    tests.command = "npm run " + shell_word(script);
    if (installed_tool(tree, "npm").empty()) tests.missing_tool = "npm";
    suites.push_back(std::move(tests));
  }
}

/// Hurl and Postman start a URL with {{name}}, which an option sets.
bool read_template(const std::string& text, const std::string& option, HttpTests& tests) {
  static const std::regex start(R"re((?:^(?:GET|POST|PUT|PATCH|DELETE) +|"(?:raw|url)" *: *"))re"
                                R"re((http://)?\{\{([\w.-]+)\}\}(?!:))re");
  const std::vector<Words> matches = matches_in(text, "{{", start);
  if (!matches.empty() && tests.options.empty()) {
    const Words& first = matches.front();
    // The variable's default may have a path, such as /api.
    static const std::regex path(R"(^[^}]*"value" *: *"https?://[^/"]+(/[\w/.-]*))");
    const std::string base = first_match(passage_at(text, ": \"" + first[1] + "\""), "value", path);
    tests.options = fmt::format(" {} {}={}{{address}}{}", option, first[1],
                                first[0].empty() ? "http://" : "", base);
  }
  HttpTests literal;
  const bool has_url = read_address(text, literal);
  if (tests.port == 0) tests.port = literal.port;
  return has_url || !matches.empty();
}

void add_tool_tests(const ProjectTree& tree, const std::string& tool, const std::string& arguments,
                    HttpTests tests, Suites& suites) {
  const std::string installed = installed_tool(tree, tool);
  tests.command = (installed.empty() ? tool : installed) + " " + arguments;
  if (installed.empty()) tests.missing_tool = tool;
  suites.push_back(std::move(tests));
}

void add_hurl_tests(const ProjectTree& tree, Suites& suites) {
  HttpTests tests;
  Words files;
  for (const std::string& file : tree.files()) {
    if (file.ends_with(".hurl") && read_template(tree.text(file), "--variable", tests))
      files.push_back(file);
  }
  tests.files = files.size();
  if (!files.empty()) add_tool_tests(tree, "hurl", "--test " + shell_paths(files), tests, suites);
}

void add_postman_tests(const ProjectTree& tree, Suites& suites) {
  for (const std::string& file : tree.files()) {
    if (!file.ends_with(".json") ||
        !has_any(deployment::in_upper_case(file), {"POSTMAN", "COLLECTION"}))
      continue;
    const std::string text = tree.text(file);
    HttpTests tests{.files = 1};
    if (has_part(text, "postman.com/") && read_template(text, "--env-var", tests))
      add_tool_tests(tree, "newman", "run " + shell_path(file), tests, suites);
  }
}

/// Bruno runs a collection only from its directory, whose own files have the address.
void add_bruno_tests(const ProjectTree& tree, Suites& suites) {
  for (const std::string& file : tree.files()) {
    if (name_of(file) != "bruno.json") continue;
    const std::string directory = parent_of(file);
    HttpTests tests;
    for (const std::string& other : tree.files()) {
      if (!other.starts_with(joined(directory, "")) || !other.ends_with(".bru")) continue;
      ++tests.files;
      read_address(tree.text(other), tests);
    }
    std::string tool = installed_tool(tree, "bru");
    if (tool.empty()) tests.missing_tool = tool = "bru";
    if (has_part(tool, "/"))
      tool = std::filesystem::path(tool).lexically_proximate(directory.empty() ? "." : directory);
    tests.command =
        (directory.empty() ? "" : "cd " + shell_path(directory) + " && ") + tool + " run";
    if (tests.files > 0) suites.push_back(std::move(tests));
  }
}

/// With --url, Schemathesis ignores the base path in the file.
void add_schemathesis(const ProjectTree& tree, const std::string& openapi, Suites& suites) {
  const auto operations = deployment::read_openapi(tree.root() / openapi);
  if (openapi.empty() || !operations || operations->empty()) return;
  std::string base = operations->front().bases.back();
  if (base == "/" || !base.starts_with('/') || shell_word(base) != base) base.clear();
  add_tool_tests(tree, "schemathesis", "run " + shell_path(openapi),
                 {.options = " --url http://{address}" + base + " --max-examples 5"}, suites);
}

}  // namespace

bool is_python_test(const std::string& file) {
  return file.ends_with("_test.py") || (name_of(file).starts_with("test") && file.ends_with(".py"));
}

std::string npm_test_script(const Variables& scripts, const std::string& directory) {
  std::pair<int, std::string> best;
  for (const auto& [name, script] : scripts) {
    if ((!name.starts_with("test") && !name.starts_with("e2e")) ||
        has_any(name + script, {"watch", "start-server-and-test", "playwright", "cypress"}))
      continue;
    const int rank = !directory.empty() && has_part(script, directory)      ? 3
                     : has_any(name, {"e2e", "api", "integration", "http"}) ? 2
                                                                            : int{name == "test"};
    if (rank > best.first) best = {rank, name};
  }
  return best.second;
}

std::vector<HttpTests> find_http_tests(const ProjectTree& tree, const std::string& openapi) {
  Suites suites;
  for (const auto add : {add_python_tests, add_go_tests, add_npm_tests, add_hurl_tests,
                         add_postman_tests, add_bruno_tests, add_in_process_tests})
    add(tree, suites);
  add_schemathesis(tree, openapi, suites);
  std::ranges::stable_sort(suites, std::greater(), [](const HttpTests& tests) {
    return std::tuple(tests.missing_tool.empty(), !tests.is_in_process, tests.files);
  });
  return suites;
}

}  // namespace lockstep::drafting
