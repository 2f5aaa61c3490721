#include "playground/change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>
#include <variant>
#include <vector>

#include "backends/backend.hpp"
#include "core/random.hpp"
#include "formats/scenario/fields.hpp"
#include "harness/run.hpp"
#include "nemesis/fault_kind.hpp"
#include "workloads/workload.hpp"

namespace lockstep::playground {
namespace {

using Wrong = std::optional<std::string>;

template <class Number>
bool read_number(const std::string& text, Number& out) {
  const char* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, out);
  return read.ec == std::errc() && read.ptr == end;
}

/// Reads a text as what a member of the scenario is. False: it is none.
struct ReadAs {
  const std::string& text;

  bool operator()(std::string& out) const {
    out = text;
    return true;
  }
  bool operator()(std::vector<std::string>& out) const {
    out.clear();
    for (std::size_t from = 0; from <= text.size();) {
      const std::size_t comma = std::min(text.find(',', from), text.size());
      out.push_back(text.substr(from, comma - from));
      from = comma + 1;
    }
    return true;
  }
  bool operator()(Duration& out) const { return parse_duration(text, out); }
  bool operator()(WorldTime& out) const {
    Duration since{};
    if (!parse_duration(text, since)) return false;
    out = WorldTime(since);
    return true;
  }
  bool operator()(ResourcePolicy& out) const {
    const auto policy = resource_policy_named(text);
    if (policy) out = *policy;
    return policy.has_value();
  }
  template <class Number>
  bool operator()(Number& out) const {
    return read_number(text, out);
  }
};

/// Puts the value into the field of that name. None: there is no such field, or it was done.
template <class Owner>
bool put(Owner& owner, const std::vector<ScenarioField<Owner>>& fields, std::string_view name,
         const std::string& value, Wrong& wrong) {
  for (const ScenarioField<Owner>& field : fields) {
    if (field.name != name) continue;
    const bool read =
        std::visit([&](auto member) { return ReadAs{value}(owner.*member); }, field.member);
    if (!read) wrong = fmt::format("{} can't be \"{}\": {}", name, value, field.meaning);
    return true;
  }
  return false;
}

Wrong put_setting(Settings& settings, const std::vector<Parameter>& parameters,
                  std::string_view name, const std::string& value) {
  for (const Parameter& parameter : parameters) {
    if (parameter.name != name) continue;
    const Result<SettingValue> read = parse_setting(parameter, value);
    if (!read) return fmt::format("{} can't be \"{}\": {}", name, value, parameter.meaning);
    settings.put(name, *read);
    return {};
  }
  return fmt::format("there is no setting \"{}\"", name);
}

/// Those of the settings that somebody else takes, too.
Settings kept(const Settings& settings, const std::vector<Parameter>& parameters) {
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

/// Another lock has other servers, and its clients take other steps.
void fit_faults(Scenario& scenario, const Backend& backend) {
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
    const bool of_a_workload =
        fault.when.step.empty() || fault.when.step == command_step ||
        std::ranges::find(backend.steps, fault.when.step) != backend.steps.end();
    constexpr std::string_view usual[] = {"acquiring", "granted", "read",
                                          "checked",   "wrote",   "releasing"};
    if (!of_a_workload && std::ranges::find(usual, fault.when.step) == std::end(usual)) {
      fault.when.step = "checked";
    }
  }
}

/// What only another lock or workload had goes, and what the new one needs comes.
void fit(Scenario& scenario) {
  const Backend* backend = find_backend(scenario.lock);
  const Workload* workload = find_workload(scenario.workload);
  if (backend == nullptr || workload == nullptr) return;
  scenario.lock_settings = kept(scenario.lock_settings, backend->parameters);
  scenario.workload_settings = kept(scenario.workload_settings, workload->parameters);
  fill_defaults(scenario);
  if (scenario.resource == ResourcePolicy::same_store && !backend->claims.guarded_store) {
    scenario.resource = ResourcePolicy::none;
  }
  fit_faults(scenario, *backend);
}

/// A fault of that kind which matters for the lease. Who sleeps or dies does so between its check
/// and its write, where it hurts.
Wrong add_fault(Scenario& scenario, const std::string& kind_name) {
  const FaultKind* kind = find_fault_kind(kind_name);
  if (kind == nullptr) return fmt::format("there is no fault \"{}\"", kind_name);
  const NodeNames names = node_names(scenario);
  Cluster cluster{.clients = names.clients, .servers = names.servers, .resources = names.resources};
  if (scenario.lock_settings.contains("lease")) {
    cluster.lease = scenario.lock_settings.duration("lease");
  }
  Random random(scenario.faults.size(), "a fault by hand");
  Fault fault = kind->draw(random, cluster, 10s);
  const bool strikes_a_client =
      fault.targets.size() == 1 && fault.targets.front().starts_with("client-");
  if (strikes_a_client) {
    fault.targets = {"self"};
    fault.when = Trigger{.step = "checked"};
  }
  if (fault.lasts > 1s) fault.lasts = std::chrono::round<std::chrono::seconds>(fault.lasts);
  scenario.faults.push_back(std::move(fault));
  return {};
}

Wrong change_fault(Scenario& scenario, std::string_view place, const std::string& value) {
  std::size_t number = 0;
  if (place == "faults-") {
    if (!read_number(value, number) || number >= scenario.faults.size()) return "no such fault";
    scenario.faults.erase(scenario.faults.begin() + static_cast<std::ptrdiff_t>(number));
    return {};
  }
  if (place == "faults+") return add_fault(scenario, value);
  const std::size_t bracket = place.find("].");
  const bool read = place.starts_with("faults[") && bracket != std::string_view::npos &&
                    read_number(std::string(place.substr(7, bracket - 7)), number);
  if (!read || number >= scenario.faults.size()) return "no such fault";
  const std::string_view name = place.substr(bracket + 2);
  Fault& fault = scenario.faults[number];
  Wrong wrong;
  if (put(fault, fault_fields(), name, value, wrong) ||
      put(fault.when, step_fields(), name, value, wrong)) {
    return wrong;
  }
  if (put(fault.when, time_fields(), name, value, wrong)) {
    const WorldTime at = fault.when.at;
    fault.when = Trigger{.at = at};  // an instant or a step, not both
    return wrong;
  }
  return fmt::format("a fault has no \"{}\"", name);
}

Wrong put_anywhere(Scenario& scenario, std::string_view place, const std::string& value) {
  if (place.starts_with("faults")) return change_fault(scenario, place, value);
  if (std::uint64_t step = 0; place == "seed+" && read_number(value, step)) {
    scenario.seed += step;
    return {};
  }
  const std::size_t dot = place.find('.');
  const std::string_view table = place.substr(0, dot);
  const std::string_view name = dot == std::string_view::npos ? "" : place.substr(dot + 1);
  if (table == "lock_settings") {
    return put_setting(scenario.lock_settings, find_backend(scenario.lock)->parameters, name,
                       value);
  }
  if (table == "workload_settings") {
    return put_setting(scenario.workload_settings, find_workload(scenario.workload)->parameters,
                       name, value);
  }
  Wrong wrong;
  const bool known = table == "network"
                         ? put(scenario.network, network_fields(), name, value, wrong)
                         : put(scenario, scenario_fields(), place, value, wrong);
  if (!known) return fmt::format("a scenario has no \"{}\"", place);
  if (!wrong && (place == "lock" || place == "workload" || place == "clients")) fit(scenario);
  return wrong;
}

}  // namespace

std::optional<std::string> change(Scenario& scenario, std::string_view place,
                                  const std::string& value) {
  Scenario changed = scenario;
  if (Wrong wrong = put_anywhere(changed, place, value)) return wrong;
  const std::vector<Problem> problems = problems_of(changed);
  if (!problems.empty()) return problems.front().what;
  scenario = std::move(changed);
  return {};
}

}  // namespace lockstep::playground
