// Adds the services that an application needs, and the variables that point it at them.
#include <algorithm>

#include "cli/scaffold/app_draft.hpp"
#include "programs/deployment/config/connection_settings.hpp"
#include "programs/deployment/services/service_kinds.hpp"

namespace lockstep::drafting {
namespace {

using deployment::ServiceKind;

bool names_driver_of(const ServiceKind& kind, const std::set<std::string>& words) {
  return std::ranges::any_of(kind.drivers, [&](const std::string& driver) {
    return words.contains(deployment::in_upper_case(driver));
  });
}

bool is_sql(const ServiceKind& kind) {
  return !kind.create_database.empty();
}

/// The service that has the role of this kind; null if there is none.
DraftService* service_like(const ServiceKind& kind, AppDraft& draft) {
  const auto found = std::ranges::find_if(draft.services, [&](const DraftService& service) {
    const ServiceKind& other = *deployment::find_service_kind(service.kind);
    return other.protocol == kind.protocol || (is_sql(other) && is_sql(kind));
  });
  return found == draft.services.end() ? nullptr : &*found;
}

/// The SQL service, or else MongoDB; null if there is neither.
const ServiceKind* main_database(AppDraft& draft) {
  for (const char* name : {"postgres", "mongodb"}) {
    if (const DraftService* service = service_like(*deployment::find_service_kind(name), draft))
      return deployment::find_service_kind(service->kind);
  }
  return nullptr;
}

/// The kind that the words of REDIS_URL or DB_HOST name; null if they name no data store.
const ServiceKind* kind_in_words(const Words& parts, AppDraft& draft) {
  const std::set<std::string> words(parts.begin(), parts.end());
  for (const ServiceKind& kind : deployment::service_kinds()) {
    if (names_driver_of(kind, words)) return &kind;
  }
  const ServiceKind* const redis = deployment::find_service_kind("redis");
  if (words.contains("BROKER")) return service_like(*redis, draft) != nullptr ? redis : nullptr;
  const bool is_database = words.contains("DATABASE") || words.contains("DB");
  return is_database || parts == Words{"DSN"} ? main_database(draft) : nullptr;
}

bool names_database_product(const std::string& variable) {
  return has_any("_" + variable + "_",
                 {"_DB_TYPE_", "_DB_DIALECT_", "_DATABASE_TYPE_", "_DATABASE_DIALECT_"});
}

/// Chooses the variables that the draft sets besides those of the env file.
class VariableDraft {
 public:
  VariableDraft(const Project& project, const Layout& layout, AppDraft& draft)
      : project_(project), layout_(layout), draft_(draft) {}

  DraftVariables take() && {
    for (const auto& [name, value] : layout_.defaults) set_default(name, value, needed);
    if (!layout_.names_all_services) {
      for (const std::string& name : project_.hints.variables) add_url(name, true, read);
      for (const auto& [name, value] : project_.variables) add_url(name, false, read);
    }
    add_database_variables();
    if (layout_.names_all_services) return std::move(added_);
    const Words with_url = connected_;
    for (const std::string& name : project_.hints.variables) add_part(name, with_url);
    for (const std::string& name : project_.hints.quoted_names) {
      const ServiceKind* const kind = kind_in_words(deployment::split_at(name, '_'), draft_);
      if (kind != nullptr && !is_connected(*kind))
        add_url(name, false, "the code has this name, which may be a variable or only a setting");
    }
    add_database_choice();
    add_hard_coded_settings();
    for (const std::string& name : project_.hints.variables) add_usual(name);
    for (const auto& [name, value] : project_.variables) add_usual(name);
    return std::move(added_);
  }

 private:
  static constexpr const char* needed = "the framework reads this variable";
  static constexpr const char* read = "the code reads this variable";

  /// An example file leaves values empty, or has placeholders such as <password>.
  bool has_value(const std::string& name) const {
    const std::string* const value = deployment::value_in(project_.variables, name);
    return value != nullptr && !value->empty() && !has_part(*value, "<");
  }

  bool has_address(const std::string& name) const {
    return has_value(name) &&
           !deployment::value_in(project_.variables, name)->starts_with("sqlite");
  }

  /// An env file often shows an optional variable in a comment.
  bool has_web_address_as_example(const std::string& name) const {
    return std::ranges::any_of(project_.tree.entries_of(""), [&](const std::string& file) {
      return has_part(file, "env") && has_part(project_.tree.text(file), name + "=http");
    });
  }

  bool is_connected(const ServiceKind& kind) const {
    return std::ranges::count(connected_, kind.protocol) > 0;
  }

  void set(const std::string& name, const std::string& value, const char* guess) {
    if (std::ranges::count(added_, name, &DraftVariable::name) == 0)
      added_.push_back({name, value, guess});
  }

  void set_default(const std::string& name, const std::string& value, const char* guess) {
    if (!has_value(name)) set(name, value, guess);
  }

  std::string url_of(const ServiceKind& kind) const {
    const std::string* const own = deployment::value_in(layout_.urls, kind.protocol);
    return own != nullptr ? *own : kind.example_url;
  }

  void add_url(const std::string& name, bool may_add_service, const char* guess) {
    const Words parts = deployment::split_at(name, '_');
    if (!is_any_of(parts.back(), {"URL", "URI", "DSN"})) return;
    const ServiceKind* const kind = kind_in_words(parts, draft_);
    if (kind == nullptr || has_web_address_as_example(name)) return;
    if (has_address(name)) return connected_.push_back(kind->protocol);
    if (may_add_service) add_guessed_service(kind->names.front(), "the code reads " + name, draft_);
    const DraftService* const service = service_like(*kind, draft_);
    if (service == nullptr ||
        deployment::find_service_kind(service->kind)->protocol != kind->protocol)
      return;
    set(name, url_of(*kind), guess);
    connected_.push_back(kind->protocol);
  }

  void add_database_variables() {
    const ServiceKind* const kind = main_database(draft_);
    if (kind == nullptr || !is_sql(*kind) || layout_.database_variables.empty()) return;
    connected_.push_back(kind->protocol);
    const auto& [first, form] = layout_.database_variables.front();
    if (first.ends_with("_URL") && has_address(first)) return;
    const std::string& name = kind->names.front();
    const Variables values{{"url", url_of(*kind)},
                           {"product", name == "postgres" ? "postgresql" : name},
                           {"port", std::to_string(kind->port)}};
    for (const auto& [variable, value] : layout_.database_variables)
      set(variable, deployment::fill_in(value, values), needed);
  }

  /// Sets DB_HOST and the like, unless a URL in the env file describes that service.
  void add_part(const std::string& name, const Words& with_url) {
    Words parts = deployment::split_at(name, '_');
    if (parts.size() == 1 && name.starts_with("PG")) parts = {"PG", name.substr(2)};
    if (parts.size() < 2) return;
    const ServiceKind* const kind = kind_in_words({parts[parts.size() - 2]}, draft_);
    if (kind == nullptr || service_like(*kind, draft_) == nullptr) return;
    const auto is_its_url = [&](const DraftVariable& one) { return one.value == url_of(*kind); };
    if (std::ranges::count(with_url, kind->protocol) > 0 &&
        std::ranges::none_of(added_, is_its_url))
      return;
    const std::string& part = parts.back();
    std::string value;
    if (is_any_of(part, {"HOST", "HOSTNAME", "SERVER"})) value = "127.0.0.1";
    if (part == "PORT") value = std::to_string(kind->port);
    if (is_sql(*kind) && is_any_of(part, {"USER", "USERNAME", "NAME", "DB", "DATABASE"}))
      value = "app";
    if (is_sql(*kind) && is_any_of(part, {"PASSWORD", "PASS"})) value = "secret";
    if (value.empty()) return;
    set_default(name, value, read);
    connected_.push_back(kind->protocol);
  }

  /// Without such a variable, many applications use SQLite.
  void add_database_choice() {
    const ServiceKind* const kind = main_database(draft_);
    if (kind == nullptr || !is_sql(*kind)) return;
    const auto choose = [&](const std::string& name, const std::string& value) {
      const std::string* const given = deployment::value_in(project_.variables, name);
      if (given == nullptr || sql_kind_in(*given).empty())
        set(name, value, "this selects the database");
    };
    for (const auto& [name, value] : project_.hints.database_choices) {
      if (project_.hints.variables.contains(name) &&
          deployment::find_service_kind(sql_kind_in(value))->protocol == kind->protocol)
        choose(name, value);
    }
    for (const std::string& name : project_.hints.variables) {
      if (names_database_product(name)) choose(name, kind->names.front());
    }
  }

  /// The service gets the user and the database that the code expects. It needs no password.
  void add_hard_coded_settings() {
    const ServiceKind* const kind = main_database(draft_);
    if (kind == nullptr || !is_sql(*kind)) return;
    Variables settings =
        layout_.database_variables.empty() ? layout_.database_settings : Variables{};
    const auto url = deployment::parse_connection_string(project_.hints.sql_url);
    if (settings.empty() && url && !is_connected(*kind) && url->kind != nullptr &&
        url->kind->protocol == kind->protocol) {
      settings = {{"database", url->access.database},
                  {"user", url->access.user},
                  {"hosts", url->host},
                  {"port", std::to_string(url->access.port)}};
    }
    std::erase_if(settings, [&](const auto& one) {
      return is_any_of(one.second, {"", "0", "localhost", "127.0.0.1", std::to_string(kind->port)});
    });
    service_like(*kind, draft_)->settings = settings;
  }

  void add_usual(const std::string& name) {
    if (is_any_of(name, {"SECRET_KEY", "DJANGO_SECRET_KEY", "FLASK_SECRET_KEY", "APP_SECRET",
                         "JWT_SECRET", "JWT_SECRET_KEY", "SESSION_SECRET", "COOKIE_SECRET"}))
      set_default(name, std::string(example_secret), read);
    if (is_any_of(name, {"ALLOWED_HOSTS", "DJANGO_ALLOWED_HOSTS"})) set_default(name, "*", read);
    if (name == "HOST") set_default(name, "0.0.0.0", read);
  }

  const Project& project_;
  const Layout& layout_;
  AppDraft& draft_;
  DraftVariables added_;
  Words connected_;  // the protocols of the services that a variable points to
};

void add_services_of_variables(const Variables& variables, AppDraft& draft) {
  for (const deployment::ConnectionSettings& settings : deployment::connections_in(variables)) {
    if (settings.kind == nullptr) continue;
    const std::string& kind = settings.kind->names.front();
    if (std::ranges::count(draft.services, kind, &DraftService::kind) == 0)
      draft.services.push_back({kind, kind, settings.variable + " points to such a server"});
  }
  for (const auto& [name, value] : variables) {
    if (has_any(name, {"DB_", "DATABASE_"}) &&
        has_any(name, {"_TYPE", "_ENGINE", "_DIALECT", "_CLIENT", "_DRIVER", "_CONNECTION"}))
      add_guessed_service(sql_kind_in(value), name + " names it", draft);
  }
}

}  // namespace

void add_guessed_service(const std::string& name, const std::string& reason, AppDraft& draft) {
  const ServiceKind* const kind = deployment::find_service_kind(name);
  if (kind != nullptr && service_like(*kind, draft) == nullptr)
    draft.services.push_back({name, name, reason});
}

DraftVariables draft_services(const Project& project, const Layout& layout, AppDraft& draft) {
  if (!layout.names_all_services) add_services_of_variables(project.variables, draft);
  for (const std::string& kind : layout.services)
    add_guessed_service(kind, "the application's settings need it", draft);
  for (const std::string& kind : draft.compose_kinds)
    add_guessed_service(kind, "the Compose file has it", draft);
  // PostgreSQL is first, because it is the one that most projects with several drivers recommend.
  std::vector<const ServiceKind*> kinds{deployment::find_service_kind("postgres")};
  for (const ServiceKind& kind : deployment::service_kinds()) kinds.push_back(&kind);
  for (const ServiceKind* kind : kinds) {
    if (!layout.names_all_services && names_driver_of(*kind, project.hints.imports))
      add_guessed_service(kind->names.front(), "the code uses a driver for it", draft);
  }
  DraftVariables variables = VariableDraft(project, layout, draft).take();
  for (const DraftService& service : draft.services)
    deployment::add_once(draft.protocols, deployment::find_service_kind(service.kind)->protocol);
  return variables;
}

}  // namespace lockstep::drafting
