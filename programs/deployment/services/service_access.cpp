#include "programs/deployment/services/service_access.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "formats/history/detect.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/config/connection_settings.hpp"
#include "programs/deployment/config/toml_fields.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

bool is_sql_kind(const ServiceKind* kind) {
  return kind != nullptr && !kind->create_database.empty();
}

void fill_gaps(Access& access, const Access& from) {
  if (access.port == 0) access.port = from.port;
  if (access.user.empty()) access.user = from.user;
  if (access.password.empty()) access.password = from.password;
  if (access.database.empty()) access.database = from.database;
}

bool is_this_machine(const std::string& host) {
  return is_any_of(host, {"", "localhost", "127.0.0.1", "0.0.0.0"});
}

bool is_called(const NodeGroup& group, const std::string& host) {
  const std::string prefix = group.name + "-";
  return host == group.name || std::ranges::count(group.access.aliases, host) > 0 ||
         (host.starts_with(prefix) && number_in<int>(host.substr(prefix.size())));
}

/// A host that is no service's name stands for the first service of that kind that can have the
/// port.
NodeGroup* service_for(Deployment& deployment, const ConnectionSettings& settings) {
  const std::uint16_t port = settings.access.port;
  const auto has_kind = [&](const NodeGroup& service) {
    if (service.kind == nullptr) return false;
    if (settings.kind != nullptr) return are_compatible(*service.kind, *settings.kind);
    return !settings.is_about_database || is_sql_kind(service.kind) ||
           (service.kind->protocol == "mongodb" && is_called(service, settings.host));
  };
  for (NodeGroup& service : deployment.services) {
    if (is_called(service, settings.host)) return has_kind(service) ? &service : nullptr;
  }
  if (deployment.find(settings.host) != nullptr) return nullptr;
  const auto fitting = std::ranges::find_if(deployment.services, [&](const NodeGroup& service) {
    const bool is_meant = settings.kind != nullptr || settings.is_about_database ||
                          (service.kind != nullptr && service.kind->port == port) ||
                          (!settings.access.sockets.empty() && service.kind != nullptr &&
                           has_part(settings.access.sockets.front(), service.kind->protocol));
    return is_meant && has_kind(service) &&
           (port == 0 || service.access.port == 0 || service.access.port == port);
  });
  return fitting == deployment.services.end() ? nullptr : &*fitting;
}

void apply_settings(NodeGroup& service, ConnectionSettings settings) {
  Access& access = service.access;
  if (settings.needs_tls && access.certificate.empty() && !service.image) {
    refuse(service.place,
           fmt::format("the application connects to {} with TLS, but it has no certificate",
                       service.name),
           R"(add tls = { cert = "cert.pem", key = "key.pem" } to the service)");
  }
  const auto names_set = [](const std::string& word) { return word.starts_with("--replSet"); };
  if (!settings.replica_set.empty() && !service.image &&
      std::ranges::none_of(service.arguments, names_set))
    service.arguments.push_back("--replSet=" + settings.replica_set);
  if (service.kind->init.empty() && !number_in<int>(settings.access.database))
    settings.access.database.clear();
  Access given = settings.access;
  if (!access.user.empty() && !given.user.empty() && given.user != access.user &&
      !service.kind->create_account.empty())
    given.password.clear();  // It belongs to another account.
  fill_gaps(access, given);
  if (settings.access.user != access.user && !settings.access.user.empty()) {
    add_once(access.other_users, settings.access.user);
    access.other_passwords.emplace_back(settings.access.user, settings.access.password);
  }
  if (settings.access.database != access.database && !settings.access.database.empty())
    add_once(access.other_databases, settings.access.database);
  for (const std::string& socket : settings.access.sockets) add_once(access.sockets, socket);
  if (!is_this_machine(settings.host) && !is_called(service, settings.host))
    access.aliases.push_back(settings.host);
}

/// The pooler that the settings name, or else the first one if they are for its kind of database
/// and fit no other service.
NodeGroup* pooler_for(Deployment& deployment, const ConnectionSettings& settings) {
  const NodeGroup* const other = service_for(deployment, settings);
  for (NodeGroup& pooler : deployment.services) {
    if (!pooler.pooled.empty() && is_called(pooler, settings.host)) return &pooler;
  }
  if (deployment.find(settings.host) != nullptr) return nullptr;
  for (NodeGroup& pooler : deployment.services) {
    const NodeGroup* const database = deployment.find(pooler.pooled);
    if (database == nullptr || is_called(*database, settings.host)) continue;
    const bool fits = settings.kind != nullptr ? are_compatible(*database->kind, *settings.kind)
                                               : settings.is_about_database;
    if (fits && (other == nullptr || other == database)) return &pooler;
  }
  return nullptr;
}

/// The pooler gets the address, and the database behind it gets the rest.
void apply_to_pooler(NodeGroup& pooler, ConnectionSettings settings, Deployment& deployment) {
  NodeGroup& database = *std::ranges::find(deployment.services, pooler.pooled, &NodeGroup::name);
  if (settings.needs_tls) {
    refuse(pooler.place,
           fmt::format("the application connects to {} with TLS, which it lacks", pooler.name),
           "turn TLS off for the test, as with sslmode=disable");
  }
  if (settings.access.port != 0 || (settings.kind != nullptr && !settings.host.empty())) {
    pooler.access.port = settings.access.port != 0 ? settings.access.port : database.kind->port;
    pooler.ready.port = pooler.access.port;
  }
  if (!is_this_machine(settings.host) && !is_called(pooler, settings.host))
    add_once(pooler.access.aliases, settings.host);
  settings.host.clear();
  settings.access.sockets.clear();
  apply_settings(database, std::move(settings));
}

/// The settings that the official container images made common.
Access own_access_of(const NodeGroup& service) {
  Variables variables = service.environment;
  variables.insert(variables.end(), service.init_environment.begin(),
                   service.init_environment.end());
  Words prefixes = service.kind->names;
  for (const ServiceKind& other : service_kinds()) {
    if (are_compatible(*service.kind, other)) add_once(prefixes, other.names.front());
  }
  const auto value_of = [&](const Words& suffixes) {
    for (const std::string& suffix : suffixes) {
      for (const std::string& prefix : prefixes) {
        const std::string name = in_upper_case(prefix) + suffix;
        if (const std::string* value = value_in(variables, name)) return *value;
        const std::string* const file = value_in(variables, name + "_FILE");
        if (file == nullptr || !service.image) continue;
        const programs::Container container{service.image->loaded.root, service.image->mounts};
        return std::string(stripped(read_file(container.host_path(*file)).value_or("")));
      }
    }
    return std::string();
  };
  Access access{.port = number_in<std::uint16_t>(value_of({"_PORT"})).value_or(0),
                .user = value_of({"_USER", "_INITDB_ROOT_USERNAME"}),
                .password = value_of({"_PASSWORD", "_ROOT_PASSWORD", "_INITDB_ROOT_PASSWORD"}),
                .database = value_of({"_DB", "_DATABASE", "_INITDB_DATABASE"})};
  Words words = service.arguments;
  // A Compose file may start the server through a shell.
  for (const std::string& word : service.words)
    std::ranges::copy(split_command(word), std::back_inserter(words));
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (words[i].starts_with('$')) {
      const std::string* const value = value_in(variables, stripped(words[i], "${}"));
      words[i] = value != nullptr ? *value : "";
    }
    if (words[i - 1] == "--requirepass") access.password = words[i];
    if (words[i - 1] == "--port") access.port = number_in<std::uint16_t>(words[i]).value_or(0);
  }
  return access;
}

void apply_defaults(NodeGroup& service) {
  const ServiceKind& kind = *service.kind;
  Access& access = service.access;
  fill_gaps(access, own_access_of(service));
  if (kind.protocol == "postgres" && access.database.empty()) access.database = access.user;
  fill_gaps(access, {.port = kind.port, .user = kind.user, .database = kind.database});
  std::erase(access.other_users, access.user);
  std::erase(access.other_databases, access.database);
  if (has_part(access.database, "`")) refuse(service.place, "a database name cannot contain `");
  std::erase_if(access.other_databases,
                [](const std::string& name) { return has_part(name, "`"); });
  for (const std::string& socket : kind.sockets)
    add_once(access.sockets, fill_in(socket, {{"port", std::to_string(access.port)}}));
  Readiness& ready = service.ready;
  ready.port = access.port;
  if (ready.says.empty() && ready.matches.empty() && ready.command.empty()) ready.says = kind.ready;
}

void choose_installed_kind(NodeGroup& service) {
  const ServiceKind& installed = installed_kind(*service.kind);
  if (&installed != service.kind) service.stands_in_for = service.kind->names.front();
  service.kind = &installed;
}

std::vector<ConnectionSettings> connections_of(const Deployment& deployment) {
  std::vector<ConnectionSettings> all;
  for (const auto* groups : {&deployment.programs, &deployment.jobs}) {
    for (const NodeGroup& program : *groups) {
      std::ranges::move(connections_in(program.environment), std::back_inserter(all));
      for (const std::string& word : split_command(program.command)) {
        const auto settings = has_part(word, "$") ? std::nullopt : parse_connection_string(word);
        if (settings) all.push_back(*settings);
      }
    }
  }
  std::ranges::stable_partition(all, &ConnectionSettings::is_main);
  return all;
}

}  // namespace

void complete_access(Deployment& deployment) {
  for (NodeGroup& service : deployment.services) {
    if (service.kind != nullptr && !service.image) choose_installed_kind(service);
    service.names_database = !service.access.database.empty();
    if (service.kind == nullptr || !service.image) continue;
    // An image has only the user that its own variables create.
    Access own = own_access_of(service);
    if (!own.password.empty() && own.user.empty()) own.user = service.kind->user;
    own.database.clear();
    fill_gaps(service.access, own);
  }
  for (const ConnectionSettings& settings : connections_of(deployment)) {
    if (NodeGroup* pooler = pooler_for(deployment, settings)) {
      apply_to_pooler(*pooler, settings, deployment);
    } else if (NodeGroup* service = service_for(deployment, settings)) {
      apply_settings(*service, settings);
    }
  }
  for (NodeGroup& service : deployment.services) {
    if (service.kind != nullptr) apply_defaults(service);
  }
}

}  // namespace lockstep::deployment
