// Reads lockstep.toml. The groups of nodes are read in read_groups.cpp.
#include "programs/deployment/config/deployment.hpp"

#include <fmt/format.h>

#include <array>
#include <cassert>
#include <deque>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>

#include "core/digest.hpp"
#include "core/scenario.hpp"
#include "formats/text/suggest.hpp"
#include "programs/deployment/config/read_groups.hpp"
#include "programs/deployment/config/read_traffic.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/nodes.hpp"
#include "programs/deployment/recorded/recorded_loads.hpp"
#include "programs/deployment/services/service_access.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/start_date.hpp"

namespace lockstep::deployment {
namespace {

const Words probe_keys{"sql", "redis", "mongodb", "command", "calls", "item", "service", "sqlite"};

/// The key of an invariant that the service answers; empty if there is none.
std::string probe_key_of(const NodeGroup& service) {
  if (service.stub) return "calls";
  if (service.kind == nullptr || service.kind->query.empty()) return {};
  return is_any_of(service.kind->protocol, {"postgres", "mysql"}) ? "sql" : service.kind->protocol;
}

Probe read_sqlite_probe(const Fields& fields, const Deployment& deployment) {
  if (!fields.has("sql")) refuse(fields.place("sqlite"), "sqlite applies only to sql");
  if (fields.text("sqlite").empty()) refuse(fields.place("sqlite"), "sqlite is empty");
  const std::string owner = fields.text("service", deployment.programs.front().name);
  Words known = node_names_of(deployment.programs);
  for (const NodeGroup& program : deployment.programs) known.push_back(program.name);
  if (std::ranges::count(known, owner) == 0) {
    refuse(fields.place("service"),
           "\"service\" must name the program or the node that has this file",
           suggest(owner, known));
  }
  return {.kind = Probe::Kind::sqlite,
          .text = fields.text("sql"),
          .service = owner,
          .file = fields.text("sqlite")};
}

Probe read_probe(const Fields& fields, const Deployment& deployment) {
  const std::string key = fields.one_of({"sql", "redis", "mongodb", "command", "calls"});
  Probe probe{Probe::Kind::command, fields.text(key), fields.text("service")};
  if (stripped(probe.text).empty()) refuse(fields.place(key), key + " is empty");
  if (fields.has("item") && key != "calls")
    refuse(fields.place("item"), "item applies only to calls");
  if (fields.has("sqlite")) return read_sqlite_probe(fields, deployment);
  if (key == "command") return probe;
  probe.kind = key == "sql"       ? Probe::Kind::sql
               : key == "redis"   ? Probe::Kind::redis
               : key == "mongodb" ? Probe::Kind::mongodb
                                  : Probe::Kind::calls;
  if (fields.has("item")) probe.item = read_selector(fields.text("item"), fields.place("item"));
  const auto [method, path] = split_once(probe.text, ' ');
  if (key == "calls" && (!path.starts_with('/') || method != in_upper_case(method)))
    refuse(fields.place(key), "calls takes a method and a path",
           R"(for example: "POST /charges/*")");
  std::vector<std::string> fitting;
  for (const NodeGroup& service : deployment.services) {
    if (probe_key_of(service) == key) fitting.push_back(service.name);
  }
  if (fitting.empty() && key == "calls")
    refuse(fields.place(key), "no service records calls",
           R"(add a stub to [services], such as payments = "http")");
  if (fitting.empty()) {
    refuse(fields.place(key), fmt::format("no service accepts {} queries", key),
           key == "sql" ? R"(add one to [services], or name a file with sqlite = "app.db")"
                        : "add one to [services]");
  }
  if (probe.service.empty() && fitting.size() == 1) probe.service = fitting.front();
  if (std::ranges::count(fitting, probe.service) == 0) {
    refuse(fields.place("service"), "\"service\" must name the service that receives this query",
           suggest(probe.service, fitting));
  }
  return probe;
}

/// A misspelled count would be compared as text, and every run would fail. Other words in braces
/// are left alone, because PostgreSQL prints an array that way.
void check_counts(const std::string& constant, const Place& place) {
  const std::vector<std::string> counts{"succeeded", "failed", "unknown"};
  for (std::size_t open = constant.find('{'); open != std::string::npos;
       open = constant.find('{', open + 1)) {
    const std::string word = constant.substr(open + 1, constant.find('}', open) - open - 1);
    const std::string meant = nearest_name(word, counts);
    if (!meant.empty() && meant != word) {
      refuse(place, fmt::format("there is no count {{{}}}", word), suggest(word, counts));
    }
  }
}

Probe read_operand(const toml::node& node, const std::string& key, const Deployment& deployment) {
  if (const auto constant = scalar_text(node)) {
    check_counts(*constant, place_in_file(node));
    return {Probe::Kind::constant, *constant};
  }
  return read_probe(Fields(node, key, probe_keys), deployment);
}

void read_each(const Fields& fields, const Deployment& deployment, Invariant& invariant) {
  const std::vector<std::string> known{"at most once", "at least once", "exactly once"};
  const std::string each = fields.text("each");
  if (std::ranges::count(known, each) == 0) {
    refuse(fields.place("each"), fmt::format("each cannot be \"{}\"", each), suggest(each, known));
  }
  invariant.at_most_once = each != "at least once";
  invariant.at_least_once = each != "at most once";
  if (const toml::node* items = fields.find("of")) {
    invariant.expected = read_probe(Fields(*items, "of", probe_keys), deployment);
  } else if (invariant.at_least_once && std::ranges::all_of(deployment.loads, [](const Load& load) {
               return load.source.has_value();
             })) {
    refuse(fields.place("each"), "the expected items are not specified",
           R"(list them with a query, such as of = { sql = "SELECT id FROM jobs" })");
  }
  if (!invariant.comparisons.empty()) {
    refuse(fields.place("each"), "an invariant cannot have both \"each\" and a comparison",
           "write two invariants");
  }
}

Invariant read_invariant(const toml::node& node, const Deployment& deployment) {
  const Fields fields(node, "[[invariant]]",
                      {"name", "sql", "redis", "mongodb", "command", "calls", "item", "service",
                       "equals", "at_least", "at_most", "each", "of", "every", "sqlite"});
  Invariant invariant{.name = fields.text("name"), .probe = read_probe(fields, deployment)};
  if (invariant.name.empty()) invariant.name = invariant.probe.text;
  using Kind = Comparison::Kind;
  for (const auto& [key, kind] :
       {std::pair("equals", Kind::equals), std::pair("at_least", Kind::at_least),
        std::pair("at_most", Kind::at_most)}) {
    const toml::node* const other = fields.find(key);
    if (other != nullptr)
      invariant.comparisons.push_back({kind, read_operand(*other, key, deployment)});
  }
  if (fields.has("each") || fields.has("of")) read_each(fields, deployment, invariant);
  if (invariant.probe.kind == Probe::Kind::calls && invariant.comparisons.empty() &&
      !fields.has("each"))
    refuse(fields.place("calls"), "calls needs `each` or a comparison",
           R"(add each = "at most once")");
  invariant.every = fields.duration("every", 100ms).value_or(0s);
  return invariant;
}

std::map<std::string, std::int64_t> read_permits(const Fields& holds) {
  if (!holds.has("permits")) return {};
  const toml::table* const table = holds.find("permits")->as_table();
  if (table == nullptr) return {{"*", holds.number("permits", 1, most_permits, 1)}};
  std::vector<std::string> locks;
  for (const auto& [lock, value] : *table) locks.emplace_back(lock.str());
  const Fields fields(*table, "permits", locks);
  std::map<std::string, std::int64_t> permits;
  for (const std::string& lock : locks) permits[lock] = fields.number(lock, 1, most_permits, 1);
  return permits;
}

void read_holds(const toml::node& node, Deployment& deployment) {
  const Fields fields(node, "[holds]", {"lines", "shared_lines", "permits", "infer"});
  deployment.infers_holds = fields.flag("infer", !fields.has("lines"));
  if (fields.has("shared_lines") && !fields.has("lines"))
    refuse(fields.place("shared_lines"), "readers alone exclude nobody",
           "add the writers' patterns as `lines`");
  const auto patterns_in = [&](std::string_view key) {
    auto patterns = parse_line_patterns(fields.texts(key));
    if (!patterns) refuse(fields.place(key), patterns.error());
    return std::move(*patterns);
  };
  deployment.hold_patterns = patterns_in("lines");
  deployment.shared_hold_patterns = patterns_in("shared_lines");
  deployment.permits = read_permits(fields);
}

Deployment read_deployment(const toml::table& table, const DeploymentSource& source) {
  const Fields file(
      table, "the file",
      {"schema_version", "compose", "services", "app", "nodes", "load", "invariant", "holds",
       "duration", "settle", "start_date", "test", "accept", "read_tls", "login", "openapi"});
  file.number("schema_version", 1, 1, 1);
  Deployment deployment{.directory = source.directory};
  read_groups(file, source, deployment);
  complete_access(deployment);
  for (const toml::node* load : file.tables("load")) {
    deployment.loads.push_back(read_load(*load, file.find("login"), deployment));
  }
  for (const toml::node* invariant : file.tables("invariant")) {
    deployment.invariants.push_back(read_invariant(*invariant, deployment));
  }
  if (const toml::node* holds = file.find("holds")) read_holds(*holds, deployment);
  deployment.duration = file.duration("duration");
  deployment.settle = file.duration("settle", 0s).value_or(deployment.settle);
  deployment.reads_tls = file.flag("read_tls", true);
  deployment.start_date = file.text("start_date");
  if (!deployment.start_date.empty() && deployment.start_date != "now") {
    const Result<Duration> date = workers::parse_start_date(deployment.start_date);
    if (!date) refuse(file.place("start_date"), date.error().text);
  }
  deployment.secrets = secrets_in(deployment);
  if (file.has("openapi"))
    deployment.openapi = std::filesystem::path(source.directory) / file.text("openapi");
  const Result<void> added = add_recorded_loads(source.recorded, deployment);
  if (!added) refuse(whole_file, added.error().text);
  return deployment;
}

FileResult<Deployment> read_source(const DeploymentSource& source) {
  try {
    if (source.is_worker) {
      return worker_deployment(source.command, service_of_worker(source.services),
                               source.directory);
    }
    const FileResult<toml::table> table = parse_table(source.text);
    if (!table) return misread(table.error());
    return read_deployment(*table, source);
  } catch (const BadValue& bad) {
    return misread(bad.error);
  }
}

/// Two quick writes can have the same time, so the content counts too. Only its beginning is read,
/// because this happens several times in each run.
void fold_file_version(Digest& digest, const std::string& path) {
  if (path.empty()) return;
  std::error_code absent;
  digest.fold(std::uint64_t{std::filesystem::file_size(path, absent)});
  const auto written = std::filesystem::last_write_time(path, absent).time_since_epoch();
  digest.fold(static_cast<std::uint64_t>(written.count()));
  std::string head(std::size_t{16} << 10, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(head.data(), std::ssize(head));
  digest.fold(std::string_view(head.data(), static_cast<std::size_t>(file.gcount())));
}

std::uint64_t version_of_files(const Deployment& deployment) {
  Digest digest;
  for (const std::string& path : deployment.compose_files) fold_file_version(digest, path);
  for (const Load& load : deployment.loads) {
    if (load.source && !load.source->har.empty())
      fold_file_version(digest, std::filesystem::path(deployment.directory) / load.source->har);
  }
  for (const auto* groups : {&deployment.services, &deployment.programs, &deployment.jobs}) {
    for (const NodeGroup& group : *groups) {
      for (const std::string& path : group.env_files) fold_file_version(digest, path);
      for (const std::string& path : group.init_files) fold_file_version(digest, path);
      fold_file_version(digest, group.access.certificate);
      fold_file_version(digest, group.access.key);
      const std::filesystem::path directory = deployment.directory;
      if (const auto& image = group.image) fold_file_version(digest, directory / image->reference);
    }
  }
  return digest.value();
}

}  // namespace

const NodeGroup* Deployment::find(std::string_view name) const {
  for (const auto* groups : {&services, &programs}) {
    const auto found = std::ranges::find(*groups, name, &NodeGroup::name);
    if (found != groups->end()) return &*found;
  }
  return nullptr;
}

const NodeGroup& Deployment::group_of(std::string_view node) const {
  const NodeGroup* const group = find(node.substr(0, node.rfind('-')));
  assert(group != nullptr);
  return *group;
}

const NodeGroup* Deployment::clients() const {
  const auto found =
      std::ranges::find_if(programs, [](const NodeGroup& group) { return !group.cluster; });
  return found == programs.end() ? nullptr : &*found;
}

std::vector<ServerGroup> Deployment::server_groups() const {
  std::vector<ServerGroup> clusters;
  for (const auto* groups : {&services, &programs}) {
    for (const NodeGroup& group : *groups) {
      if (!group.cluster) continue;
      clusters.push_back(group.cluster->group);
      clusters.back().name = group.name;
      clusters.back().nodes = node_names_of({group});
    }
  }
  return clusters;
}

bool is_deployment_file(std::string_view text) {
  const FileResult<toml::table> table = parse_table(text);
  if (!table)
    return has_part(text, "[app]") || has_part(text, "[services]") || has_part(text, "[test]") ||
           text.starts_with("compose");
  const auto has = [&](const char* key) { return table->contains(key); };
  return !has("lock") &&
         std::ranges::any_of(std::array{"app", "services", "nodes", "compose", "test", "accept"},
                             has);
}

FileResult<std::shared_ptr<const Deployment>> load_deployment(const DeploymentSource& saved) {
  const DeploymentSource source = with_secrets(saved);
  struct Version {
    DeploymentSource source;
    std::shared_ptr<const Deployment> deployment;
    std::uint64_t files = 0;
  };
  static std::mutex mutex;
  // Older versions stay, because prepared data is found by the address of its deployment.
  static std::deque<Version> loaded;
  const std::lock_guard lock(mutex);
  const auto latest = std::ranges::find(loaded, source, &Version::source);
  if (latest != loaded.end() && latest->files == version_of_files(*latest->deployment))
    return latest->deployment;
  FileResult<Deployment> read = read_source(source);
  if (!read) return misread(read.error());
  auto deployment = std::make_shared<const Deployment>(std::move(*read));
  loaded.push_front({source, deployment, version_of_files(*deployment)});
  return deployment;
}

}  // namespace lockstep::deployment
