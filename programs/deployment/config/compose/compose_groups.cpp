#include "programs/deployment/config/compose/compose_groups.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <set>

#include "formats/protocols/values.hpp"
#include "formats/text/shell_word.hpp"
#include "programs/deployment/config/compose/dockerfile.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/services/service_option.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

namespace fs = std::filesystem;

bool is_among(const Words& names, const std::string& name) {
  return std::ranges::count(names, protocols::to_lower(name)) > 0;
}

/// The port that the health check uses, or else the first one.
std::uint16_t main_port_of(const ComposeService& service) {
  for (const std::uint16_t port : service.ports) {
    if (has_part(service.health_check, fmt::format(":{}", port))) return port;
  }
  return service.ports.empty() ? 0 : service.ports.front();
}

class GroupMaker {
 public:
  GroupMaker(const ComposeProject& project, const ComposeRoles& roles, const Place& place,
             Deployment& deployment)
      : project_(project), roles_(roles), place_(place), deployment_(deployment) {}

  void add(const ComposeService& service) {
    if (is_among(roles_.left_out, service.name) || !visited_.insert(service.name).second) return;
    if (service.replicas < 1)
      return deployment_.omissions.push_back(service.name +
                                             " is left out, because it has no replicas.");
    NodeGroup group = group_of(service);
    bool needs_program = false;
    for (const auto& [name, condition] : service.depends_on) {
      const auto other = std::ranges::find(project_.services, name, &ComposeService::name);
      if (other != project_.services.end()) add(*other);
      const std::string host = protocols::to_lower(name);
      if (deployment_.find(host) != nullptr) group.depends_on.push_back(host);
      needs_program |= std::ranges::count(deployment_.programs, host, &NodeGroup::name) > 0;
    }
    group.runs_once = is_awaited(service, "service_completed_successfully");
    if (group.runs_once && needs_program) {
      refuse(place_,
             fmt::format("the job {} depends on a program, but jobs run before the programs start",
                         service.name),
             "list it in `without`, or name what it needs under [services]");
    }
    const bool is_service = !group.runs_once && !is_among(roles_.programs, service.name) &&
                            !needs_program &&
                            (is_among(roles_.services, service.name) ||
                             kind_of(service) != nullptr || is_third_party(service));
    Words ignored = service.ignored_keys;
    if (is_service) group.kind = kind_of(service);
    if (is_service && group.kind == nullptr) group.access.port = group.ready.port;
    if (group.kind == nullptr && is_awaited(service, "service_healthy")) {
      group.ready.command = service.health_check;
      if (group.image) group.image->awaits_own_health_check = service.inherits_health_check;
    } else if (!service.health_check.empty()) {
      ignored.emplace_back("healthcheck.test");
    }
    if (!ignored.empty())
      deployment_.omissions.push_back(
          fmt::format("These keys of {} are ignored: {}.", service.name, fmt::join(ignored, ", ")));
    (is_service        ? deployment_.services
     : group.runs_once ? deployment_.jobs
                       : deployment_.programs)
        .push_back(std::move(group));
  }

 private:
  template <class Test>
  bool has_dependent(const ComposeService& service, Test test) const {
    return std::ranges::any_of(project_.services, [&](const ComposeService& other) {
      const std::string* const condition = value_in(other.depends_on, service.name);
      return condition != nullptr && !is_among(roles_.left_out, other.name) &&
             test(other, *condition);
    });
  }

  bool is_awaited(const ComposeService& service, std::string_view state) const {
    return has_dependent(service, [state](const ComposeService&, const std::string& condition) {
      return condition == state;
    });
  }

  /// Others need it, but it is not built, shares no image with them, and uses no data store itself.
  bool is_third_party(const ComposeService& service) const {
    return service.build_context.empty() && service.depends_on.empty() &&
           has_dependent(service, [](const ComposeService&, const std::string&) { return true; }) &&
           !has_dependent(service, [&](const ComposeService& other, const std::string&) {
             return other.image == service.image;
           });
  }

  NodeGroup group_of(const ComposeService& service) const {
    Words quoted;
    std::ranges::transform(service.command, std::back_inserter(quoted), shell_word);
    NodeGroup group{.name = protocols::to_lower(service.name),
                    .place = place_,
                    .command = fmt::format("{}", fmt::join(quoted, " ")),
                    .replicas = std::min(service.replicas, most_replicas),
                    .directory = deployment_.directory,
                    .environment = service.environment,
                    .ready = {main_port_of(service)},
                    .words = service.command,
                    .is_in_file = false};
    std::ranges::transform(service.aliases, std::back_inserter(group.access.aliases),
                           protocols::to_lower);
    GroupImage& image =
        group.image.emplace(GroupImage{service.image, "", service.entrypoint, service.user,
                                       service.working_directory, service.mounts});
    image.has_init = service.has_init;
    // Another service may build the image that this one names.
    for (const ComposeService& builder : project_.services) {
      if (builder.image != service.image || builder.build_context.empty()) continue;
      image.build_command = compose_command() + " build " + shell_word(builder.name);
      image.build_context = builder.build_context;
    }
    return group;
  }

  /// With -f, Compose does not look for the override file itself.
  std::string compose_command() const {
    std::string command = "docker compose";
    for (const std::string& file : project_.main_files)
      command += " -f " + shell_path(fs::path(file).lexically_proximate(deployment_.directory));
    return command;
  }

  const ComposeProject& project_;
  const ComposeRoles& roles_;
  Place place_;
  Deployment& deployment_;
  std::set<std::string> visited_;
};

Words init_files_in(const std::vector<programs::Mount>& mounts) {
  std::map<std::string, std::string> files;  // by their names in the image
  for (const programs::Mount& mount : mounts) {
    if (mount.kind != programs::Mount::Kind::bind ||
        !mount.target.starts_with("/docker-entrypoint-initdb.d"))
      continue;
    std::error_code absent;
    files[mount.target] = mount.source;
    for (const auto& entry : fs::directory_iterator(mount.source, absent))
      files[mount.target / entry.path().filename()] = entry.path();
  }
  Words scripts;
  for (const auto& [name, path] : files) {
    if (name.ends_with(".sql") || name.ends_with(".sql.gz") || name.ends_with(".sh"))
      scripts.push_back(path);
  }
  return scripts;
}

}  // namespace

void add_compose_groups(const ComposeProject& project, const ComposeRoles& roles,
                        const Place& place, Deployment& deployment) {
  deployment.compose_files = project.files;
  deployment.omissions = project.omissions;
  deployment.secrets = project.variables;
  GroupMaker maker(project, roles, place, deployment);
  for (const ComposeService& service : project.services) {
    if (is_among(roles.programs, service.name)) maker.add(service);
  }
  for (const ComposeService& service : project.services) maker.add(service);
}

void read_compose_key(const Fields& file, ComposeRoles roles, Deployment& deployment) {
  const toml::node& node = *file.find("compose");
  Words files;
  Words profiles;
  if (node.is_table()) {
    const Fields fields(node, "compose", {"files", "profiles", "without"});
    files = fields.texts("files");
    profiles = fields.texts("profiles");
    std::ranges::transform(fields.texts("without"), std::back_inserter(roles.left_out),
                           protocols::to_lower);
  } else {
    files = file.texts("compose");
  }
  if (files.empty())
    refuse(file.place("compose"), "compose needs a file", R"(write compose = "compose.yaml")");
  for (std::string& name : files) name = fs::path(deployment.directory) / name;
  const FileResult<ComposeProject> project = read_compose_project(files, profiles);
  if (!project) refuse(file.place("compose"), project.error().text, project.error().advice);
  Words known;
  for (const ComposeService& service : project->services)
    known.push_back(protocols::to_lower(service.name));
  for (const std::string& name : roles.left_out) {
    if (!is_among(known, name))
      refuse(file.place("compose"), fmt::format("the Compose file has no service \"{}\"", name),
             suggest(name, known));
  }
  add_compose_groups(*project, roles, file.place("compose"), deployment);
}

void use_installed_server(NodeGroup& service, const ServiceKind& kind, Words& omissions) {
  if (!service.image) return;
  omissions.push_back(fmt::format("The installed {} stands in for the image {}.",
                                  kind.names.front(), service.image->reference));
  if (!kind.init.empty()) service.init_files = init_files_in(service.image->mounts);
  if (kind.protocol == "mongodb") {
    service.init_files.clear();  // They need the image's shell.
    omissions.push_back("The init scripts of " + service.name + " do not run, so use `init`.");
  }
  Words arguments = std::exchange(service.words, {});
  if (!arguments.empty() && !arguments.front().starts_with('-')) arguments.erase(arguments.begin());
  const bool has_only_options =
      arguments.empty() ||
      (arguments.front().starts_with('-') &&
       !has_part(fs::path(split_once(service.command, ' ').first).filename().string() + " ",
                 "sh "));
  if (has_only_options) service.arguments = arguments;
  if (!has_only_options)
    omissions.push_back(
        fmt::format("The command of {} is ignored, so give its options as `args`.", service.name));
  service.init_environment = std::exchange(service.environment, {});
  service.command.clear();
  service.image.reset();
  service.access.port = 0;
}

}  // namespace lockstep::deployment
