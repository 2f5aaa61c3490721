#include "programs/deployment/connection_urls.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "programs/deployment/service_kinds.hpp"
#include "programs/deployment/text.hpp"
#include "programs/deployment/toml_fields.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t nowhere = std::string_view::npos;

/// RFC 3986, section 2.1.
std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned byte = 0;
    const char* const digits = text.data() + i + 1;
    const bool is_escape = text[i] == '%' && i + 2 < text.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    decoded += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return decoded;
}

bool is_this_machine(const std::string& host) {
  return is_any_of(host, {"", "localhost", "127.0.0.1", "0.0.0.0"});
}

void fill_gaps(Access& access, const Access& from) {
  if (access.port == 0) access.port = from.port;
  if (access.user.empty()) access.user = from.user;
  if (access.password.empty()) access.password = from.password;
  if (access.database.empty()) access.database = from.database;
}

/// A host that is no service's name stands for the first service of that kind that can have the
/// URL's port.
NodeGroup* service_for(Deployment& deployment, const ServiceUrl& url) {
  const auto named = std::ranges::find(deployment.services, url.host, &NodeGroup::name);
  if (named != deployment.services.end()) return named->kind == url.kind ? &*named : nullptr;
  const auto fitting = std::ranges::find_if(deployment.services, [&](const NodeGroup& service) {
    return service.kind == url.kind &&
           (service.access.port == 0 || service.access.port == url.access.port);
  });
  return fitting == deployment.services.end() ? nullptr : &*fitting;
}

void apply_url(Deployment& deployment, const ServiceUrl& url) {
  NodeGroup* const service = service_for(deployment, url);
  if (service == nullptr) return;
  if (url.needs_tls && service->access.certificate.empty()) {
    refuse(service->place,
           fmt::format("the application connects to {} with TLS, but it has no certificate",
                       service->name),
           R"(add tls = { cert = "cert.pem", key = "key.pem" } to the service)");
  }
  fill_gaps(service->access, url.access);
  const bool is_known = is_this_machine(url.host) || url.host == service->name ||
                        url.host.starts_with(service->name + "-") ||
                        std::ranges::count(service->access.aliases, url.host) > 0;
  if (!is_known) service->access.aliases.push_back(url.host);
}

/// The variables of libpq, and those that the official container images made common.
Access access_in_variables(const ServiceKind& kind, const Variables& variables) {
  const auto value_of = [&](const Words& suffixes, const std::string& libpq) {
    for (const auto& [name, value] : variables) {
      if (kind.protocol == "postgres" && name == libpq) return value;
      for (const std::string& prefix : kind.names) {
        for (const std::string& suffix : suffixes) {
          if (name == in_upper_case(prefix) + suffix) return value;
        }
      }
    }
    return std::string();
  };
  return {.port = number_in<std::uint16_t>(value_of({"_PORT"}, "PGPORT")).value_or(0),
          .user = value_of({"_USER"}, "PGUSER"),
          .password = value_of({"_PASSWORD"}, "PGPASSWORD"),
          .database = value_of({"_DB", "_DATABASE"}, "PGDATABASE")};
}

void apply_defaults(NodeGroup& service) {
  const ServiceKind& kind = *service.kind;
  Access& access = service.access;
  if (kind.protocol == "postgres" && access.database.empty()) access.database = access.user;
  fill_gaps(access, {.port = kind.port, .user = kind.user, .database = kind.database});
  if (has_part(access.database, "`")) refuse(service.place, "a database name cannot contain `");
  service.ready = {access.port, kind.ready};
}

}  // namespace

std::optional<ServiceUrl> find_service_url(std::string_view text) {
  const std::size_t separator = text.find("://");
  if (separator == nowhere) return std::nullopt;
  std::string_view scheme = text.substr(0, separator);
  scheme.remove_prefix(scheme.find_last_of(" =:'\"") + 1);
  ServiceUrl url{.kind = find_service_kind(scheme.substr(0, scheme.find_first_of("+2"))),
                 .needs_tls = scheme == "rediss"};
  if (url.kind == nullptr) return std::nullopt;
  std::string_view rest = text.substr(separator + 3);
  rest = rest.substr(0, rest.find_first_of(" '\""));
  url.needs_tls |= has_part(rest, "sslmode=require") || has_part(rest, "sslmode=verify");
  rest = rest.substr(0, rest.find('?'));
  if (const std::size_t at = rest.rfind('@'); at != nowhere) {
    const std::size_t colon = std::min(rest.find(':'), at);
    url.access.user = percent_decoded(rest.substr(0, colon));
    if (colon < at) url.access.password = percent_decoded(rest.substr(colon + 1, at - colon - 1));
    rest.remove_prefix(at + 1);
  }
  const std::size_t slash = rest.find('/');
  if (slash != nowhere) url.access.database = percent_decoded(rest.substr(slash + 1));
  rest = rest.substr(0, slash);
  const std::size_t colon = rest.find(':');
  url.host = rest.substr(0, colon);
  url.access.port = colon == nowhere
                        ? url.kind->port
                        : number_in<std::uint16_t>(rest.substr(colon + 1)).value_or(url.kind->port);
  return url;
}

void complete_access(Deployment& deployment) {
  for (NodeGroup& service : deployment.services) {
    service.names_database = !service.access.database.empty();
  }
  for (const NodeGroup& program : deployment.programs) {
    for (const auto& [name, value] : program.environment) {
      if (const auto url = find_service_url(value)) apply_url(deployment, *url);
    }
    if (const auto url = find_service_url(program.command)) apply_url(deployment, *url);
  }
  for (NodeGroup& service : deployment.services) {
    if (service.kind == nullptr) continue;
    fill_gaps(service.access, access_in_variables(*service.kind, service.environment));
    fill_gaps(service.access,
              access_in_variables(*service.kind, deployment.programs.front().environment));
    apply_defaults(service);
  }
}

}  // namespace lockstep::deployment
