#include "programs/deployment/library.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>

#include "formats/text/shell_word.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

struct LifetimeName {
  Lifetime lifetime;
  std::string_view words;
};
constexpr LifetimeName lifetime_names[] = {
    {Lifetime::lease, "lease"},     {Lifetime::renewed, "renewed lease"},
    {Lifetime::session, "session"}, {Lifetime::connection, "connection"},
    {Lifetime::process, "process"}, {Lifetime::nothing, "nothing"}};

/// A programming language: its file extension, its name, and the command that runs it.
struct Language {
  std::string_view extension;
  std::string_view language;
  std::string_view runner;
};
// Debian's Python packages need Debian's interpreter, which may not be the first in PATH.
constexpr Language languages[] = {{".mjs", "JavaScript", "node "},
                                  {".py", "Python", "/usr/bin/python3 "},
                                  {".php", "PHP", "php "},
                                  {".sh", "shell", ""},
                                  {".java", "Java", ""},
                                  {".go", "Go", ""},
                                  {".rs", "Rust", ""}};

/// A registry whose packages install.sh puts into a directory for each program.
struct Registry {
  std::string_view name;
  std::string_view extension;
  std::string_view before_version;
  std::string_view form;  // of a package, for error messages
};
constexpr Registry registries[] = {{"maven", ".java", ":", "GROUP:ARTIFACT:VERSION"},
                                   {"go", ".go", "@", "MODULE@VERSION"},
                                   {"pypi", ".py", "==", "NAME==VERSION"},
                                   {"cargo", ".rs", "@", "CRATE@VERSION"}};

const Registry* find_registry(std::string_view name) {
  const auto* const at = std::ranges::find(registries, name, &Registry::name);
  return at == std::end(registries) ? nullptr : at;
}

/// Empty if the package has no version. Go's prefix is removed: "v4.18.1" becomes "4.18.1".
std::string pinned_version(const Registry& registry, const std::string& package) {
  const std::size_t at = package.rfind(registry.before_version);
  if (at == std::string::npos || at == 0) return {};
  if (registry.name == "maven" && package.find(':') == at) return {};
  const std::string version = package.substr(at + registry.before_version.size());
  return version.starts_with('v') ? version.substr(1) : version;
}

std::string own_directory(const Library& library) {
  return fmt::format("{}/{}/{}", library.build_directory(), library.registry, library.name);
}

const Language* language_of(const std::string& file) {
  const auto at = std::ranges::find_if(
      languages, [&file](const Language& each) { return file.ends_with(each.extension); });
  return at == std::end(languages) ? nullptr : at;
}

std::string read_text_file(const fs::path& path) {
  const std::ifstream file(path, std::ios::binary);
  std::ostringstream content;
  content << file.rdbuf();
  return content.str();
}

std::vector<std::string> words_of_line(const std::string& line) {
  std::istringstream in(line);
  return {std::istream_iterator<std::string>(in), {}};
}

/// The value after "Name:" in the first lines of the file, in any comment syntax.
std::optional<std::string> header_field(const std::string& text, std::string_view name) {
  constexpr int header_lines = 12;
  std::istringstream in(text);
  std::string line;
  for (int i = 0; i < header_lines && std::getline(in, line); ++i) {
    const std::size_t letter = line.find_first_not_of("#/* ");
    if (letter == std::string::npos || line.compare(letter, name.size(), name) != 0) continue;
    const std::size_t colon = letter + name.size();
    if (colon >= line.size() || line[colon] != ':') continue;
    const std::size_t begin = std::min(line.find_first_not_of(' ', colon + 1), line.size());
    return line.substr(begin);
  }
  return std::nullopt;
}

/// Parses "npm redlock@4.2.0 ioredis@5.11.1", "debian python3-redis" or "conda-forge consul=1.7.3".
bool add_packages(Library& library, const std::string& line) {
  std::vector<std::string> words = words_of_line(line);
  if (words.size() < 2) return false;
  auto* const packages = words[0] == "npm"           ? &library.npm
                         : words[0] == "debian"      ? &library.debian
                         : words[0] == "conda-forge" ? &library.conda
                                                     : nullptr;
  if (packages == nullptr) return false;
  packages->insert(packages->end(), words.begin() + 1, words.end());
  return true;
}

/// Parses the Install line of a library's own file. Returns what is wrong with it, if anything.
std::optional<std::string> read_install_line(Library& library, const std::string& line) {
  const std::vector<std::string> words = words_of_line(line);
  const Registry* const registry = words.size() < 2 ? nullptr : find_registry(words[0]);
  if (registry == nullptr) {
    if (library.file.ends_with(".go")) return "the header needs a line \"Install: go ...\"";
    if (library.file.ends_with(".rs")) return "the header needs a line \"Install: cargo ...\"";
    if (add_packages(library, line)) return std::nullopt;
    return "the header needs a line \"Install: SOURCE PACKAGE...\", where SOURCE is debian, npm, "
           "pypi, maven, go, cargo or conda-forge";
  }
  if (!library.file.ends_with(registry->extension))
    return fmt::format("\"Install: {}\" needs a {} file", registry->name, registry->extension);
  library.registry = words[0];
  library.packages.assign(words.begin() + 1, words.end());
  for (const std::string& package : library.packages) {
    if (pinned_version(*registry, package).empty())
      return fmt::format("the package \"{}\" must have the form {}", package, registry->form);
  }
  return std::nullopt;
}

/// Adds the library's server: a product in data/services/, unless the library has its own script in
/// services/. The script's header lists its packages.
bool add_service(Library& library, const std::string& name) {
  library.service = library.service_name = name;
  if (name == "none") return true;
  const fs::path script = fs::path(library.file).parent_path() / "services" / (name + ".sh");
  if (const std::optional<std::string> install = header_field(read_text_file(script), "Install")) {
    library.service = shell_word(script.string());
    library.own_cluster = read_text_file(fs::path(script).replace_extension(".toml"));
    return add_packages(library, *install);
  }
  const LibraryServer* const server = find_library_server(name);
  if (server == nullptr) return false;
  library.service =
      fill_in(server->service, {{"conda", shell_word(library.build_directory() + "/conda")}});
  library.failover = server->failover;
  add_packages(library, "debian " + server->packages);
  add_packages(library, "conda-forge " + server->conda_packages);
  return true;
}

/// The name under which npm installs a package: "redlock5" for "redlock5@npm:redlock@5.0.0-beta.2".
std::string name_of_package(const std::string& package) {
  return package.substr(0, package.find('@', 1));
}

std::string version_of_npm(const Library& library, const std::string& package) {
  const fs::path modules = fs::path(library.file).parent_path() / "node_modules";
  const std::string text = read_text_file(modules / name_of_package(package) / "package.json");
  const nlohmann::json about = nlohmann::json::parse(text, nullptr, false);
  if (!about.is_object()) return {};
  const std::string version = about.value("version", std::string());
  return version.starts_with('v') ? version.substr(1) : version;
}

/// A conda environment has one JSON file for each package in conda-meta/.
std::string version_of_conda(const Library& library, const std::string& package) {
  const fs::path records = fs::path(library.build_directory()) / "conda/conda-meta";
  const std::string name = package.substr(0, package.find('='));
  std::error_code absent;
  for (const auto& entry : fs::directory_iterator(records, absent)) {
    const nlohmann::json about =
        nlohmann::json::parse(read_text_file(entry.path()), nullptr, false);
    if (about.is_object() && about.value("name", "") == name) return about.value("version", "");
  }
  return {};
}

/// dpkg's status file has one paragraph for each package (deb822(5)).
std::string version_of_debian(const std::string& package) {
  static const std::string status = "\n" + read_text_file("/var/lib/dpkg/status");
  const std::size_t begin = status.find("\nPackage: " + package + "\n");
  if (begin == std::string::npos) return {};
  const std::string about = status.substr(begin, status.find("\n\n", begin) - begin);
  const std::size_t version = about.find("\nVersion: ");
  if (version == std::string::npos || about.find(" ok installed\n") == std::string::npos) return {};
  const std::size_t from = version + std::string_view("\nVersion: ").size();
  return about.substr(from, about.find('\n', from) - from);
}

/// Removes Debian's epoch and suffixes: "4.3.4-3" becomes "4.3.4", and "5.3.7+4.3.0-3" "5.3.7".
std::string upstream_version(const std::string& version) {
  const std::size_t epoch = version.find(':');
  const std::size_t begin = epoch == std::string::npos ? 0 : epoch + 1;
  return version.substr(begin, version.find_first_of("+-", begin) - begin);
}

/// The last step of install.sh saves a copy of the program. A compiled program is outdated after
/// any edit, and a Python program only if its packages change.
bool is_built(const Library& library) {
  const std::string built = read_text_file(own_directory(library) + "/installed");
  const std::string current = read_text_file(library.file);
  if (built.empty()) return false;
  if (library.registry != "pypi") return built == current;
  return header_field(built, "Install") == header_field(current, "Install");
}

}  // namespace

std::string_view lifetime_name(Lifetime lifetime) {
  return std::ranges::find(lifetime_names, lifetime, &LifetimeName::lifetime)->words;
}

std::string Library::language() const {
  return std::string(language_of(file)->language);
}

std::string Library::build_directory() const {
  const fs::path parent = fs::path(file).parent_path() / "..";
  const bool is_under_data = parent.lexically_normal().parent_path().filename() == "data";
  return ((is_under_data ? parent / ".." : parent) / "build/libraries").lexically_normal().string();
}

std::string Library::command(int seconds) const {
  const std::string own = own_directory(*this);
  if (registry == "go" || registry == "cargo")
    return fmt::format("{} {}", shell_word(own + "/" + name), seconds);
  if (registry == "pypi")
    return fmt::format("{} {} {}", shell_word(own + "/bin/python"), shell_word(file), seconds);
  if (!file.ends_with(".java"))
    return fmt::format("{}{} {}", language_of(file)->runner, shell_word(file), seconds);
  // Compiled by `./dev libraries`. A small virtual machine starts in half the time. -Xbatch
  // waits for the JIT compiler, because simulated threads switch only at system calls.
  std::string path =
      registry.empty() ? build_directory() + "/java" : fmt::format("{0}/classes:{0}/jars/*", own);
  for (const std::string& jar : jars) path += ":/usr/share/java/" + jar + ".jar";
  return fmt::format(
      "java -Xmx128m -XX:-UsePerfData -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xbatch "
      "-cp {} {} {}",
      shell_word(path), shell_word(name), seconds);
}

Result<Library> parse_library(const std::string& text, const std::string& file) {
  const auto invalid = [&file](const std::string& what) {
    return fail(ErrorCode::invalid, file + ": " + what);
  };
  Library library;
  library.file = file;
  library.name = fs::path(file).stem().string();
  library.title = header_field(text, "Library").value_or("");
  if (library.title.empty()) return invalid("the header needs a line \"Library: NAME\"");
  if (language_of(file) == nullptr)
    return invalid("the file extension must be .mjs, .py, .php, .sh, .java, .go or .rs");
  const std::string install = header_field(text, "Install").value_or("");
  if (const auto problem = read_install_line(library, install)) return invalid(*problem);
  const std::string service = header_field(text, "Service").value_or("");
  if (service.empty()) return invalid("the header needs a line \"Service: NAME\"");
  if (!add_service(library, service)) return invalid("there is no service \"" + service + "\"");
  library.source = header_field(text, "Source").value_or("");
  if (!library.source.starts_with("https://"))
    return invalid("the header needs a line \"Source: https://...\"");
  const std::string claims = header_field(text, "Claims").value_or("");
  const auto* const claimed = std::ranges::find(lifetime_names, claims, &LifetimeName::words);
  if (claimed == std::end(lifetime_names)) {
    std::string all;
    for (const LifetimeName& each : lifetime_names)
      all += fmt::format("{}{}", all.empty() ? "" : ", ", each.words);
    return invalid("\"Claims:\" must be one of: " + all);
  }
  library.lifetime = claimed->lifetime;
  const std::string servers = header_field(text, "Servers").value_or("1");
  if (servers.size() != 1 || servers < "1" || servers > "9")
    return invalid("\"Servers:\" must be from 1 to 9");
  library.servers = servers.front() - '0';
  const std::optional<std::string> lease = header_field(text, "Lease");
  if (lease && *lease != "measured") return invalid("\"Lease:\" can only be: measured");
  library.has_measured_lease = lease.has_value();
  library.jars = words_of_line(header_field(text, "Jars").value_or(""));
  library.known = words_of_line(header_field(text, "Known").value_or(""));
  library.purpose = header_field(text, "Purpose").value_or("");
  library.outdated = header_field(text, "Outdated").value_or("");
  if (const std::optional<std::string> report = header_field(text, "Report")) {
    const std::vector<std::string> words = words_of_line(*report);
    if (words.size() != 2) return invalid("\"Report:\" must have the form NAME VERSION");
    library.report = words[0];
    library.reported_version = words[1];
  }
  return library;
}

Result<std::vector<Library>> load_libraries(const std::string& folder) {
  std::error_code absent;
  std::vector<Library> all;
  for (const auto& entry : fs::directory_iterator(folder, absent)) {
    if (!entry.is_regular_file()) continue;
    const std::string text = read_text_file(entry.path());
    if (!header_field(text, "Library")) continue;
    Result<Library> library = parse_library(text, entry.path().string());
    if (!library) return fail(library.error());
    all.push_back(std::move(*library));
  }
  if (absent) return fail(ErrorCode::invalid, folder + ": " + absent.message());
  std::ranges::sort(all, {}, &Library::name);
  return all;
}

Installed installed(const Library& library) {
  Installed found;
  for (const std::string& package : library.npm) {
    const std::string version = version_of_npm(library, package);
    if (version.empty()) found.missing.push_back(package);
    if (found.version.empty()) found.version = version;
  }
  for (const std::string& package : library.conda) {
    const std::string version = version_of_conda(library, package);
    const bool is_listed = std::ranges::find(found.missing, package) != found.missing.end();
    if (version.empty() && !is_listed) found.missing.push_back(package);
    if (library.npm.empty() && library.debian.empty() && found.version.empty())
      found.version = version;
  }
  for (const std::string& package : library.debian) {
    const std::string version = version_of_debian(package);
    if (version.empty()) found.missing.push_back(package);
    // An npm library reports its own version, not that of a Debian package such as its server.
    if (library.npm.empty() && found.version.empty()) found.version = upstream_version(version);
  }
  if (const Registry* const registry = find_registry(library.registry)) {
    const bool is_ready = is_built(library);
    found.version = is_ready ? pinned_version(*registry, library.packages.front()) : "";
    if (!is_ready)
      found.missing.insert(found.missing.begin(), library.packages.begin(), library.packages.end());
  }
  return found;
}

}  // namespace lockstep::deployment
