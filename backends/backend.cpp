#include "backends/backend.hpp"

#include <utility>

#include "backends/additions.hpp"

namespace lockstep {

Additions<Backend>& added_backends() {
  static Additions<Backend> added;
  return added;
}

std::vector<Backend>& unlisted_backends() {
  static std::vector<Backend> unlisted;
  return unlisted;
}

const std::vector<Backend>& all_backends() {
#define LOCKSTEP_CALL(name) backends::name(),
  static const std::vector<Backend> all =
      added_backends().behind({LOCKSTEP_BACKENDS(LOCKSTEP_CALL)});
#undef LOCKSTEP_CALL
  return all;
}

std::string libraries_of(const Backend& backend) {
  std::string told;
  for (const Retold& lock : backend.retells) {
    if (!told.empty()) told += "; ";
    told.append(lock.library).append(", ").append(lock.versions);
    told.append(" (").append(lock.place).append(")");
  }
  return told;
}

std::vector<std::string> server_names(const Backend& backend, const Settings& settings) {
  if (backend.server_names != nullptr) return backend.server_names(settings);
  const std::string_view prefix = backend.name.substr(0, backend.name.find('-'));
  const std::string product(backend.product.empty() ? prefix : backend.product);
  std::vector<std::string> names;
  for (std::int64_t i = 1; i <= backend.servers; ++i) {
    names.push_back(product + "-" + std::to_string(i));
  }
  return names;
}

Claims claims_of(const Backend& backend, const Settings& settings) {
  Claims claims = backend.claims;
  const bool has_permits = settings.contains("permits") && settings.number("permits") > 0;
  if (has_permits) claims.permits = settings.number("permits");
  claims.semaphore |= has_permits || claims.permits > 1;
  if (settings.contains("lock_delay")) {
    const Duration set = settings.duration("lock_delay");
    claims.lock_delay = set > Duration::zero() ? set : settings.duration(backend.lease) / 2;
  }
  if (settings.contains("persistence") && settings.contains("appendfsync")) {
    claims.survives_restart =
        settings.text("persistence") == "aof" && settings.text("appendfsync") == "always";
  }
  if (settings.contains("listens")) claims.hears_of_lost_session = settings.flag("listens");
  claims.allows_for_drift |= settings.contains("drift_allowance");
  return claims;
}

const Backend* find_backend(std::string_view name) {
  for (const std::vector<Backend>* table : {&all_backends(), &std::as_const(unlisted_backends())}) {
    for (const Backend& backend : *table) {
      if (backend.name == name) return &backend;
    }
  }
  return nullptr;
}

}  // namespace lockstep
