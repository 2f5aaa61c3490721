#include "cli/scaffold/source_hints.hpp"

#include <algorithm>
#include <deque>
#include <regex>
#include <sstream>

#include "formats/history/detect.hpp"
#include "formats/text/decoding.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t most_scanned_entries = 5000;
constexpr std::uintmax_t largest_scanned_file = 256 << 10;
constexpr std::size_t longest_scanned_line = 400;

bool lists_dependencies(const fs::path& file) {
  if (file.extension() == ".txt")
    return file.stem().native().starts_with("requirements") ||
           file.parent_path().filename() == "requirements";
  return deployment::is_any_of(
      file.filename().native(),
      {"setup.py", "pyproject.toml", "Pipfile", "package.json", "go.mod", "Gemfile", "pom.xml",
       "build.gradle", "build.gradle.kts", "composer.json", "Cargo.toml"});
}

bool is_source_file(const fs::path& file) {
  if (file.native().ends_with("_test.go")) return false;
  return deployment::is_any_of(file.extension().native(),
                               {".py", ".js", ".mjs", ".cjs", ".ts", ".go", ".rb", ".php", ".java",
                                ".kt", ".cs", ".rs", ".prisma"});
}

bool has_own_sources(const fs::path& directory) {
  const std::string name = directory.filename();
  return !name.starts_with('.') &&
         !deployment::is_any_of(name, {"node_modules", "site-packages", "vendor", "venv", "build",
                                       "dist", "target", "test", "tests", "spec"});
}

void add_matches(const std::string& line, const std::regex& pattern, std::set<std::string>& found) {
  for (std::sregex_iterator at(line.begin(), line.end(), pattern), end; at != end; ++at)
    found.insert(at->str(1));
}

void set_port(const std::string& digits, SourceHints& hints) {
  const auto port = deployment::number_in<std::uint16_t>(digits).value_or(0);
  if (std::ranges::count(deployment::service_kinds(), port, &deployment::ServiceKind::port) == 0)
    hints.port = port;
}

/// Settings that are not read by a call with "env" in its name.
void scan_settings(const std::string& line, bool has_settings_class, SourceHints& hints) {
  static const std::regex quoted(R"(["'`]((?:[A-Z0-9_]+_)?(?:URL|URI|DSN))["'`,])");
  static const std::regex decouple(R"(\bconfig\(["']([A-Z][A-Z0-9_]+))");
  static const std::regex field(R"(^(\w+): *[A-Za-z])");
  static const std::regex url(R"(["'`]((?:postgres|mysql)[\w+]*://[\w:@./?=&-]+)["'`])");
  static const std::regex listen(
      R"((?:\.listen\( *|(?:Serve|Run|Start|Listen)\("[\w.]*:|\bAddr: *"[\d.]*:|)"
      R"(\b(?:port|PORT) *(?:=|\|\||\?\?) *["']?)(\d{4,5})\b)");
  using deployment::has_part;
  if (has_part(line, "UR") || has_part(line, "DSN")) add_matches(line, quoted, hints.quoted_names);
  if (has_part(line, "config(")) add_matches(line, decouple, hints.variables);
  if (has_settings_class) add_matches(deployment::in_upper_case(line), field, hints.variables);
  static const std::regex tag(R"(\benv:"([A-Z][A-Z0-9_]+))");
  static const std::regex choice(
      R"(([A-Z][A-Z0-9_]+)["']?[)\]]? *(?:===?|in) *[\[(]?["'](postgres\w*|mysql|mariadb)["'])");
  static const std::regex default_port(R"(^Port +\w+ +`.*\b(?:default|envDefault):"(\d{4,5})\")");
  std::smatch match;
  if (has_part(line, "env:\"")) add_matches(line, tag, hints.variables);
  if ((has_part(line, "postgres") || has_part(line, "mysql") || has_part(line, "mariadb")) &&
      std::regex_search(line, match, choice))
    hints.database_choices.emplace(match.str(1), match.str(2));
  // A setting outranks an address in the code, which may be that of a profiler.
  if (line.starts_with("Port ") && std::regex_search(line, match, default_port))
    return set_port(match.str(1), hints);
  if (hints.sql_url.empty() && has_part(line, "://") && std::regex_search(line, match, url))
    hints.sql_url = match.str(1);
  // The pattern is slow, and most lines have no number of four digits.
  const auto is_digit = [](char c, char) { return c >= '0' && c <= '9'; };
  if (hints.port != 0 || std::search_n(line.begin(), line.end(), 4, '0', is_digit) == line.end() ||
      !std::regex_search(line, match, listen))
    return;
  set_port(match.str(1), hints);
}

void scan_source_file(const fs::path& file, SourceHints& hints) {
  // os.environ["A"], process.env.A, os.Getenv("A"), ENV.fetch("A") and env::var("A").
  static const std::regex variable(
      R"((?:[Ee]nv|ENV)[A-Za-z]*(?:(?:\.|::)[a-z_]+)?(?:\.|[(\[]["'])([A-Z][A-Z0-9_]+)\b)");
  static const std::regex word(R"((\w+))");
  const bool is_list = lists_dependencies(file);
  const std::string bytes = read_file(file).value_or("");
  const std::string text = decode_text(bytes).value_or(bytes);
  // Pydantic reads each field of such a class from a variable.
  const bool has_settings_class =
      deployment::has_part(text, "(BaseSettings)") && !deployment::has_part(text, "env_prefix");
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    line = std::string(deployment::stripped(line).substr(0, longest_scanned_line));
    if (line.starts_with('#') || line.starts_with("//") || line.ends_with("// indirect")) continue;
    if (!is_list) scan_settings(line, has_settings_class, hints);
    const std::string capitals = deployment::in_upper_case(line);
    if (deployment::has_part(capitals, "ENV")) add_matches(line, variable, hints.variables);
    const bool imports = deployment::is_any_of(deployment::split_once(line, ' ').first,
                                               {"import", "from", "require", "use", "using"});
    if (is_list || imports || deployment::has_part(line, "require("))
      add_matches(capitals, word, hints.imports);
  }
}

}  // namespace

SourceHints hints_from_sources(const fs::path& directory) {
  SourceHints hints;
  std::size_t entries = 0;
  for (std::deque<fs::path> queue{directory}; !queue.empty(); queue.pop_front()) {
    std::error_code unreadable;
    const std::set<fs::path> paths(fs::directory_iterator(queue.front(), unreadable),
                                   fs::directory_iterator());
    for (const fs::path& path : paths) {
      if (++entries > most_scanned_entries) return hints;
      if (fs::is_directory(fs::symlink_status(path, unreadable))) {
        if (has_own_sources(path)) queue.push_back(path);
      } else if ((is_source_file(path) || lists_dependencies(path)) &&
                 fs::file_size(path, unreadable) <= largest_scanned_file) {
        scan_source_file(path, hints);
      }
    }
  }
  return hints;
}

}  // namespace lockstep
