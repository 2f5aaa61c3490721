// Django, Flask and FastAPI, which share their servers and virtual environments.
#include <fmt/format.h>

#include <algorithm>

#include "cli/scaffold/frameworks.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep::drafting {
namespace {

/// The object that a server imports, such as shop.wsgi:application.
struct PythonEntry {
  std::string file{};
  std::string directory{};  // from which the module can be imported
  std::string module{};
  std::string object{};
  bool is_factory = false;

  std::string word() const { return shell_word(module + ":" + object); }
  std::string call() const { return shell_word(module + ":" + object + (is_factory ? "()" : "")); }
};

std::string module_name(const std::string& file, const std::string& directory) {
  std::string module = file.substr(directory.empty() ? 0 : directory.size() + 1);
  module.resize(module.size() - std::string_view(".py").size());
  if (module.ends_with("/__init__")) module = parent_of(module);
  std::ranges::replace(module, '/', '.');
  return module;
}

/// A package need not have __init__.py, so the file's own imports count too.
PythonEntry entry_in(const ProjectTree& tree, const std::string& file, const std::string& object) {
  const std::string text = tree.text(file);
  std::string directory = parent_of(file);
  const auto is_package = [&] {
    const std::string from = "from " + name_of(directory);
    return tree.has(joined(directory, "__init__.py")) || has_any(text, {from + ".", from + " "}) ||
           (directory == parent_of(file) && has_part(text, "from ."));
  };
  while (!directory.empty() && is_package()) directory = parent_of(directory);
  return {file, directory, module_name(file, directory), object};
}

/// Prefers a global object to a factory, because a factory may need arguments.
std::optional<PythonEntry> find_entry(const Project& project, const std::string& type) {
  if (!project.uses(deployment::in_upper_case(type))) return std::nullopt;
  const std::regex global(R"(^(\w+)(?: *: *[\w.]+)? *= *(?:\w+\.)?(?:)" + type +
                          R"(|(?:create|make|get|build)_app(?:lication)?)\()");
  static const std::regex factory(R"(^def ((?:create|make|get|build)_app(?:lication)?)\()");
  std::optional<PythonEntry> object;
  std::optional<PythonEntry> function;
  bool is_constructed = false;
  for (const std::string& file : project.tree.files()) {
    if (!file.ends_with(".py") || belongs_to_tests(file) ||
        has_any("/" + file, {"/examples/", "/docs/"}))
      continue;
    const std::string text = project.tree.text(file);
    is_constructed = is_constructed || has_any(text, {type + "(", "(" + type + ")"});
    for (const std::string& needle : {type, std::string("_app")}) {
      const std::string name = object ? "" : first_match(text, needle, global);
      if (!name.empty()) object = entry_in(project.tree, file, name);
    }
    if (const std::string name = first_match(text, "_app", factory); !function && !name.empty()) {
      function = entry_in(project.tree, file, name);
      function->is_factory = true;
    }
    if (object && is_constructed) return object;
  }
  return is_constructed ? function : std::nullopt;
}

/// A server outside the project's virtual environment could not import its packages.
std::string python_server(const Project& project, const std::string& name,
                          const std::string& directory) {
  const std::string tool = installed_tool(project.tree, name, directory);
  if (!virtual_environment(project.tree, directory).empty()) return tool == name ? "" : tool;
  return tool.empty() && project.uses(deployment::in_upper_case(name)) ? name : tool;
}

Installation python_installation(const ProjectTree& tree, const std::string& directory) {
  const std::string environment = virtual_environment(tree, directory);
  if (environment.empty()) return {};
  const std::string list =
      tree.first_of({joined(directory, "requirements.txt"), "requirements.txt"});
  return {"python3-pip python3-venv",
          fmt::format("python3 -m venv {0} && {0}/bin/pip install py-spy {1}",
                      shell_path(environment), list.empty() ? "." : "-r " + shell_path(list))};
}

Layout python_layout(const Project& project, const std::string& source,
                     const std::string& directory, std::uint16_t port) {
  return {.source = source,
          .directory = directory,
          .port = project.port_or(port),
          .installation = python_installation(project.tree, directory)};
}

/// These return false if the server is not installed.
bool use_gunicorn(const Project& project, const PythonEntry& entry, Layout& layout) {
  const std::string server = python_server(project, "gunicorn", layout.directory);
  if (server.empty() || entry.file.empty()) return false;
  layout.command = fmt::format("{} -b 0.0.0.0:{} {}", server, layout.port, entry.call());
  layout.guess = "gunicorn serves the application in " + entry.file;
  return true;
}

void use_uvicorn(const std::string& server, const PythonEntry& entry, Layout& layout) {
  layout.command = fmt::format("{} --host 0.0.0.0 --port {} {}{}", server, layout.port,
                               entry.is_factory ? "--factory " : "", entry.word());
  layout.guess = "uvicorn serves the application in " + entry.file;
}

/// SQLAlchemy takes the driver from the URL, and its defaults are psycopg2 and mysqlclient.
void use_sqlalchemy(const Project& project, Layout& layout) {
  if (!project.uses("SQLALCHEMY") && !project.uses("SQLMODEL") && !project.uses("FLASK_SQLALCHEMY"))
    return;
  const auto add = [&](const char* protocol, const char* url, const Words& drivers) {
    const auto driver = std::ranges::find_if(
        drivers, [&](const auto& one) { return project.uses(deployment::in_upper_case(one)); });
    if (driver != drivers.end())
      layout.urls.emplace_back(protocol, deployment::fill_in(url, {{"driver", *driver}}));
  };
  add("postgres", "postgresql+{driver}://app:secret@localhost:5432/app",
      {"asyncpg", "psycopg2", "psycopg"});
  add("mysql", "mysql+{driver}://app:secret@localhost:3306/app", {"aiomysql", "pymysql"});
  if (project.tree.has(joined(layout.directory, "alembic.ini")))
    layout.prepare = {python_of(project.tree, layout.directory) + " -m alembic upgrade head"};
}

std::string nearest_file(const ProjectTree& tree, const std::string& directory,
                         const std::string& name) {
  const auto found = std::ranges::find_if(tree.files(), [&](const std::string& file) {
    return name_of(file) == name && file.starts_with(joined(directory, "")) &&
           !belongs_to_tests(file);
  });
  return found == tree.files().end() ? "" : *found;
}

void read_django_settings(const ProjectTree& tree, Layout& layout) {
  static const std::regex engine(R"(["']django\.[a-z.]*db\.backends\.(post\w+|mysql))");
  static const std::regex literal(R"(["'](NAME|USER|HOST|PORT)["'] *: *["']([\w.-]+)["'])");
  static const Variables keys{
      {"NAME", "database"}, {"USER", "user"}, {"HOST", "hosts"}, {"PORT", "port"}};
  for (const std::string& file : tree.files()) {
    if (!file.ends_with(".py") || !has_part(file, "settings") || belongs_to_tests(file)) continue;
    const std::string text = tree.text(file);
    if (has_any(text, {"dj_database_url", "env.db(", "env.db_url(", "env.dj_db_url("}))
      layout.database_variables = {{"DATABASE_URL", "{url}"}};
    const std::string backend = first_match(text, "db.backends.", engine);
    if (backend.empty() || !layout.services.empty()) continue;
    layout.services = {sql_kind_in(backend)};
    const std::string passage = passage_at(text, "db.backends." + backend);
    for (const Words& match : matches_in(passage.substr(0, passage.find('}')), ":", literal))
      layout.database_settings.emplace_back(*deployment::value_in(keys, match[0]), match[1]);
  }
}

}  // namespace

std::optional<Layout> django_layout(const Project& project) {
  static const std::regex settings(R"(DJANGO_SETTINGS_MODULE["'], *["']([\w.]+))");
  const ProjectTree& tree = project.tree;
  std::string manage = nearest_file(tree, "", "manage.py");
  if (!has_any(tree.text(manage), {"django", "DJANGO"})) manage.clear();
  const std::string directory = parent_of(manage);
  const auto entry = [&](const std::string& name) -> PythonEntry {
    const std::string file = nearest_file(tree, directory, name);
    if (file.empty()) return {};
    return {file, directory, module_name(file, directory), "application"};
  };
  const PythonEntry wsgi = entry("wsgi.py");
  const PythonEntry asgi = entry("asgi.py");
  if (manage.empty() && !has_part(tree.text(wsgi.file), "django")) return std::nullopt;
  Layout layout = python_layout(project, manage.empty() ? wsgi.file : manage, directory, 8000);
  const std::string admin =
      python_of(tree, directory) + (manage.empty() ? " -m django" : " manage.py");
  layout.prepare = {admin + " migrate --noinput"};
  // The server must use the same settings as the migrations.
  const std::string module = first_match(tree.text(layout.source), "DJANGO_SETTINGS", settings);
  if (!module.empty() &&
      (manage.empty() || module != first_match(tree.text(wsgi.file), "DJANGO_SETTINGS", settings)))
    layout.defaults.emplace_back("DJANGO_SETTINGS_MODULE", module);
  read_django_settings(tree, layout);
  if (use_gunicorn(project, wsgi, layout)) return layout;
  if (const std::string server = python_server(project, "uvicorn", directory);
      !server.empty() && !asgi.file.empty()) {
    use_uvicorn(server, asgi, layout);
    return layout;
  }
  layout.command = fmt::format("{} runserver --noreload 0.0.0.0:{}", admin, layout.port);
  layout.guess = "this is Django's own server, because gunicorn is not installed";
  return layout;
}

std::optional<Layout> fastapi_layout(const Project& project) {
  const std::optional<PythonEntry> entry = find_entry(project, "FastAPI");
  if (!entry) return std::nullopt;
  Layout layout = python_layout(project, entry->file, entry->directory, 8000);
  const std::string server = python_server(project, "uvicorn", layout.directory);
  use_uvicorn(server.empty() ? python_of(project.tree, layout.directory) + " -m uvicorn" : server,
              *entry, layout);
  if (server.empty()) layout.guess = "install uvicorn first";
  use_sqlalchemy(project, layout);
  return layout;
}

std::optional<Layout> flask_layout(const Project& project) {
  const std::optional<PythonEntry> entry = find_entry(project, "Flask");
  if (!entry) return std::nullopt;
  Layout layout = python_layout(project, entry->file, entry->directory, 5000);
  const std::string flask =
      fmt::format("{} -m flask --app {}", python_of(project.tree, layout.directory), entry->call());
  use_sqlalchemy(project, layout);
  if (project.uses("FLASK_MIGRATE") && project.tree.has(joined(layout.directory, "migrations")))
    layout.prepare = {flask + " db upgrade"};
  if (use_gunicorn(project, *entry, layout)) return layout;
  layout.command = fmt::format("{} run --no-reload --host 0.0.0.0 --port {}", flask, layout.port);
  layout.guess = "this is Flask's own server, because gunicorn is not installed";
  return layout;
}

}  // namespace lockstep::drafting
