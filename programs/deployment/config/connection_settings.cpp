#include "programs/deployment/config/connection_settings.hpp"

#include <algorithm>
#include <map>

#include "formats/protocols/values.hpp"
#include "formats/text/split_command.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t nowhere = std::string_view::npos;

/// The endings of variables, each before those that it ends with. All but "NAME" are keywords too.
const Variables& setting_names() {
  static const Variables names{{"HOSTNAME", "host"},
                               {"HOST", "host"},
                               {"HOSTADDR", "host"},
                               {"SERVER", "host"},
                               {"ADDRESS", "host"},
                               {"ADDR", "host"},
                               {"UNIX_SOCKET", "host"},
                               {"SOCKET", "host"},
                               {"PORT", "port"},
                               {"USERNAME", "user"},
                               {"USER", "user"},
                               {"USER ID", "user"},
                               {"UID", "user"},
                               {"PASSWORD", "password"},
                               {"PASSWD", "password"},
                               {"PASS", "password"},
                               {"PWD", "password"},
                               {"DBNAME", "database"},
                               {"DATABASE", "database"},
                               {"DB", "database"},
                               {"NAME", "database"},
                               {"SSLMODE", "tls"},
                               {"URL", "url"},
                               {"URI", "url"},
                               {"DSN", "url"}};
  return names;
}

const ServiceKind* kind_in_word(std::string_view word) {
  const std::string name = protocols::to_lower(std::string(word));
  return find_service_kind(is_any_of(name, {"pg", "pgsql", "postgis", "psql"}) ? "postgres" : name);
}

/// A host may have a port, or be the path of a unix socket.
void set_host(ConnectionSettings& settings, const std::string& text) {
  if (text.starts_with('/')) {
    if (!text.ends_with('/')) settings.access.sockets = {text.substr(text.rfind('/') + 1)};
    return;
  }
  const auto [host, port] = split_once(split_once(text, ',').first, ':');
  settings.host = host;
  settings.access.port = number_in<std::uint16_t>(port).value_or(settings.access.port);
}

/// Returns false if the key is no setting.
bool set_field(ConnectionSettings& settings, std::string_view key, const std::string& value) {
  const std::string* const field = value_in(setting_names(), in_upper_case(stripped(key)));
  if (field == nullptr || value.empty()) return false;
  Access& access = settings.access;
  if (*field == "host") set_host(settings, value);
  if (*field == "port") access.port = number_in<std::uint16_t>(value).value_or(access.port);
  if (*field == "user") access.user = value;
  if (*field == "password") access.password = value;
  if (*field == "database") access.database = value;
  if (*field == "tls") settings.needs_tls = value == "require" || value.starts_with("verify");
  return true;
}

/// Removes "user:password@" from the front.
void take_credentials(std::string_view& rest, Access& access) {
  const std::size_t at = rest.rfind('@');
  if (at == nowhere) return;
  std::tie(access.user, access.password) = split_once(rest.substr(0, at), ':');
  rest.remove_prefix(at + 1);
}

std::optional<ConnectionSettings> parse_url(std::string_view text) {
  const std::size_t separator = text.find("://");
  std::string_view scheme = text.substr(0, separator);
  scheme.remove_prefix(scheme.find_last_of(" =:'\"") + 1);
  const bool is_socket =
      scheme == "unix" || scheme.ends_with("+socket") || scheme.ends_with("+unix");
  ConnectionSettings url{.kind = kind_in_word(scheme.substr(0, scheme.find_first_of("+2"))),
                         .needs_tls = is_any_of(scheme, {"rediss", "valkeys"})};
  if (url.kind == nullptr && !is_socket) return std::nullopt;
  text.remove_prefix(separator + 3);
  const auto [address, query] = split_once(text.substr(0, text.find_first_of(" '\"")), '?');
  std::string_view rest = address;
  take_credentials(rest, url.access);
  url.access.user = percent_decoded(url.access.user);
  url.access.password = percent_decoded(url.access.password);
  const auto [host, database] = split_once(rest, '/');
  set_host(url, is_socket ? std::string(rest) : percent_decoded(host));
  if (!is_socket) url.access.database = percent_decoded(database);
  for (const std::string& parameter : split_at(query, '&')) {
    const auto [key, value] = split_once(parameter, '=');
    if (in_upper_case(key) == "REPLICASET") url.replica_set = percent_decoded(value);
    if (key != "name") set_field(url, key, percent_decoded(value));
  }
  return url;
}

/// The form of github.com/go-sql-driver/mysql.
std::optional<ConnectionSettings> parse_go_dsn(std::string_view text) {
  const std::size_t close = text.rfind(")/");
  std::string_view rest = text.substr(0, close);
  ConnectionSettings dsn{.kind = find_service_kind("mysql")};
  take_credentials(rest, dsn.access);
  if (close == nowhere || (!rest.starts_with("tcp(") && !rest.starts_with("unix(")))
    return std::nullopt;
  set_host(dsn, split_once(rest, '(').second);
  dsn.access.database = split_once(text.substr(close + 2), '?').first;
  return dsn;
}

/// libpq separates its keywords by spaces, and PDO and ADO.NET by semicolons.
std::optional<ConnectionSettings> parse_keywords(std::string_view text) {
  ConnectionSettings settings{.is_about_database = true};
  if (const std::size_t colon = text.find(':'); colon < text.find('=')) {
    settings.kind = kind_in_word(text.substr(0, colon));
    text.remove_prefix(colon + 1);
  }
  int count = 0;
  for (const std::string& pair : has_part(text, ";") ? split_at(text, ';') : split_command(text)) {
    const auto [key, value] = split_once(pair, '=');
    if (in_upper_case(key) != "NAME" && set_field(settings, key, value)) ++count;
    if (key == "dbname") ++count;  // It needs no other keyword.
  }
  return count >= 2 || (count == 1 && settings.kind != nullptr) ? std::optional(settings)
                                                                : std::nullopt;
}

/// "DB_USER" gives "DB" and "USER". The second part is empty if the name is no setting.
std::pair<std::string, std::string> split_variable(const std::string& variable) {
  const std::string name = in_upper_case(variable);
  for (const auto& [ending, field] : setting_names()) {
    if (!name.ends_with(ending)) continue;
    const std::string prefix = name.substr(0, name.size() - ending.size());
    if (prefix.ends_with('_') || prefix.ends_with('.') || is_any_of(prefix, {"PG", "DB"}))
      return {std::string(stripped(prefix, "_.")), ending};
  }
  return {name, ""};
}

/// What the prefix of its variables says about a connection.
void apply_prefix(ConnectionSettings& settings, std::string prefix) {
  std::ranges::replace(prefix, '.', '_');
  Words words = split_at(prefix, '_');
  const bool is_database = is_any_of(words.back(), {"DB", "DATABASE", "DATASOURCE", "SQL"});
  if (is_database) words.pop_back();
  const ServiceKind* const kind = words.empty() ? nullptr : kind_in_word(words.back());
  if (settings.kind == nullptr) settings.kind = kind;
  settings.is_about_database = settings.is_about_database || is_database;
  settings.is_main = words.size() == (kind == nullptr ? 0 : 1) || prefix == "SPRING_DATASOURCE";
}

}  // namespace

std::optional<ConnectionSettings> parse_connection_string(std::string_view text) {
  if (has_part(text, "://")) return parse_url(text);
  if (std::optional<ConnectionSettings> dsn = parse_go_dsn(text)) return dsn;
  return parse_keywords(text);
}

std::vector<ConnectionSettings> connections_in(const Variables& variables) {
  std::vector<ConnectionSettings> all;
  std::map<std::string, std::size_t> by_prefix;
  for (const auto& [name, value] : variables) {
    std::optional<ConnectionSettings> settings = parse_connection_string(value);
    if (!settings) continue;
    const std::string prefix = split_variable(name).first;
    settings->variable = name;
    apply_prefix(*settings, prefix);
    by_prefix.try_emplace(prefix, all.size());
    all.push_back(std::move(*settings));
  }
  const std::size_t strings = all.size();
  for (const auto& [name, value] : variables) {
    const auto [prefix, ending] = split_variable(name);
    ConnectionSettings part{.variable = name};
    if (is_any_of(ending, {"URL", "URI", "DSN"}) || has_part(value, "://") ||
        !set_field(part, ending, value))
      continue;
    const std::size_t index = by_prefix.try_emplace(prefix, all.size()).first->second;
    if (index == all.size()) apply_prefix(all.emplace_back(part), prefix);
    // A connection string says where the server is, and other variables may add the credentials.
    const Access& known = all[index].access;
    const bool is_missing = (!part.access.user.empty() && known.user.empty()) ||
                            (!part.access.password.empty() && known.password.empty()) ||
                            (!part.access.database.empty() && known.database.empty());
    if (index >= strings || is_missing) set_field(all[index], ending, value);
  }
  return all;
}

}  // namespace lockstep::deployment
