#include "playground/change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>
#include <variant>
#include <vector>

#include "backends/backend.hpp"
#include "core/random.hpp"
#include "formats/scenario/set_value.hpp"
#include "harness/run.hpp"
#include "nemesis/fault_kind.hpp"
#include "workloads/workload.hpp"

namespace lockstep::playground {
namespace {

using ErrorMessage = std::optional<std::string>;

template <class Number>
bool parse_number(const std::string& text, Number& out) {
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, out);
  return parsed.ec == std::errc() && parsed.ptr == end;
}

/// Sets the field called `name`, and sets `error` if the value is invalid. Returns false if there
/// is no such field.
template <class Owner>
bool set_field(Owner& owner, std::string_view name, const std::string& value, ErrorMessage& error) {
  const std::optional<Result<void>> result = scenario_file::set_value(owner, name, value);
  if (result && !*result) error = result->error().text;
  return result.has_value();
}

ErrorMessage set_setting(Settings& settings, const std::vector<Parameter>& parameters,
                         std::string_view name, const std::string& value) {
  for (const Parameter& parameter : parameters) {
    if (parameter.name != name) continue;
    const Result<SettingValue> parsed = parse_setting(parameter, value);
    if (!parsed)
      return fmt::format("invalid value \"{}\" for {}: {}", value, name, parameter.meaning);
    settings.put(name, *parsed);
    return {};
  }
  return fmt::format("unknown setting \"{}\"", name);
}

/// Returns the settings that match one of `parameters` in name and type.
Settings compatible_settings(const Settings& settings, const std::vector<Parameter>& parameters) {
  Settings kept;
  for (const Parameter& parameter : parameters) {
    for (const Settings::Entry& entry : settings.entries()) {
      const bool same =
          entry.name == parameter.name && entry.value.index() == parameter.fallback.index();
      if (same) kept.put(entry.name, entry.value);
    }
  }
  return kept;
}

/// Replaces fault targets and trigger steps that do not exist with the scenario's lock and clients.
void adapt_faults(Scenario& scenario, const Backend& backend) {
  const NodeNames names = node_names(scenario);
  for (Fault& fault : scenario.faults) {
    for (std::string& target : fault.targets) {
      const auto known = [&](const std::vector<std::string>& nodes) {
        return std::ranges::find(nodes, target) != nodes.end();
      };
      if (target == "self" || known(names.resources) || known(names.clients)) continue;
      const bool client = target.starts_with("client-");
      if (!known(names.servers)) target = client ? names.clients.back() : names.servers.front();
    }
    const bool valid_for_lock =
        fault.when.step.empty() || fault.when.step == command_step ||
        std::ranges::find(backend.steps, fault.when.step) != backend.steps.end();
    constexpr std::string_view workload_steps[] = {"acquiring", "granted", "read",
                                                   "checked",   "wrote",   "releasing"};
    if (!valid_for_lock &&
        std::ranges::find(workload_steps, fault.when.step) == std::end(workload_steps)) {
      fault.when.step = "checked";
    }
  }
}

/// Drops the settings that the new lock or workload does not have, and fills in its defaults.
void adapt_to_lock_and_workload(Scenario& scenario) {
  const Backend* backend = find_backend(scenario.lock);
  const Workload* workload = find_workload(scenario.workload);
  if (backend == nullptr || workload == nullptr) return;
  scenario.lock_settings = compatible_settings(scenario.lock_settings, backend->parameters);
  scenario.workload_settings =
      compatible_settings(scenario.workload_settings, workload->parameters);
  fill_defaults(scenario);
  if (scenario.resource == ResourcePolicy::same_store && !backend->claims.guarded_store) {
    scenario.resource = ResourcePolicy::none;
  }
  adapt_faults(scenario, *backend);
}

/// Adds a random fault that is scaled to the lease. A fault on one client occurs between the
/// client's check of the lock and its write, where it can cause damage.
ErrorMessage add_fault(Scenario& scenario, const std::string& kind_name) {
  const FaultKind* kind = find_fault_kind(kind_name);
  if (kind == nullptr) return fmt::format("unknown fault \"{}\"", kind_name);
  const NodeNames names = node_names(scenario);
  Cluster cluster{.clients = names.clients, .servers = names.servers, .resources = names.resources};
  if (scenario.lock_settings.contains("lease")) {
    cluster.lease = scenario.lock_settings.duration("lease");
  }
  Random random(scenario.faults.size(), "a fault by hand");
  Fault fault = kind->draw(random, cluster, 10s);
  const bool targets_one_client =
      fault.targets.size() == 1 && fault.targets.front().starts_with("client-");
  if (targets_one_client) {
    fault.targets = {"self"};
    fault.when = Trigger{.step = "checked"};
  }
  if (fault.lasts > 1s) fault.lasts = std::chrono::round<std::chrono::seconds>(fault.lasts);
  scenario.faults.push_back(std::move(fault));
  return {};
}

ErrorMessage change_fault(Scenario& scenario, std::string_view path, const std::string& value) {
  std::size_t index = 0;
  if (path == "faults-") {
    if (!parse_number(value, index) || index >= scenario.faults.size()) {
      return fmt::format("invalid fault index \"{}\"", value);
    }
    scenario.faults.erase(scenario.faults.begin() + static_cast<std::ptrdiff_t>(index));
    return {};
  }
  if (path == "faults+") return add_fault(scenario, value);
  const std::size_t bracket = path.find("].");
  const bool parsed = path.starts_with("faults[") && bracket != std::string_view::npos &&
                      parse_number(std::string(path.substr(7, bracket - 7)), index);
  if (!parsed || index >= scenario.faults.size()) {
    return fmt::format("invalid fault index in \"{}\"", path);
  }
  const std::string_view name = path.substr(bracket + 2);
  Fault& fault = scenario.faults[index];
  ErrorMessage error;
  if (set_field(fault, name, value, error) || set_field(fault.when, name, value, error)) {
    // A trigger has a time or a step, not both.
    if (name == "at") fault.when = Trigger{.at = WorldTime(fault.when.at)};
    return error;
  }
  return fmt::format("unknown fault field \"{}\"", name);
}

ErrorMessage set_value(Scenario& scenario, std::string_view path, const std::string& value) {
  if (path.starts_with("faults")) return change_fault(scenario, path, value);
  if (std::uint64_t step = 0; path == "seed+" && parse_number(value, step)) {
    scenario.seed += step;
    return {};
  }
  const std::size_t dot = path.find('.');
  const std::string_view table = path.substr(0, dot);
  const std::string_view name = dot == std::string_view::npos ? "" : path.substr(dot + 1);
  if (table == "lock_settings") {
    return set_setting(scenario.lock_settings, find_backend(scenario.lock)->parameters, name,
                       value);
  }
  if (table == "workload_settings") {
    return set_setting(scenario.workload_settings, find_workload(scenario.workload)->parameters,
                       name, value);
  }
  ErrorMessage error;
  const bool known = table == "network" ? set_field(scenario.network, name, value, error)
                                        : set_field(scenario, path, value, error);
  if (!known) return fmt::format("unknown scenario field \"{}\"", path);
  if (!error && (path == "lock" || path == "workload" || path == "clients"))
    adapt_to_lock_and_workload(scenario);
  return error;
}

}  // namespace

std::optional<std::string> apply_change(Scenario& scenario, std::string_view path,
                                        const std::string& value) {
  Scenario changed = scenario;
  if (ErrorMessage error = set_value(changed, path, value)) return error;
  const std::vector<Problem> problems = problems_of(changed);
  if (!problems.empty()) return problems.front().what;
  scenario = std::move(changed);
  return {};
}

}  // namespace lockstep::playground
