#include "cli/input/scenario_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <limits>

#include "backends/backend.hpp"
#include "cli/input/deployment_source.hpp"
#include "cli/input/project_file.hpp"
#include "cli/input/scenario_file.hpp"
#include "cli/input/unknown_name.hpp"
#include "engine/named_scenarios.hpp"
#include "engine/resolved_scenario.hpp"
#include "formats/scenario/program_options.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/text/suggest.hpp"
#include "harness/injection/named_faults.hpp"
#include "harness/run.hpp"
#include "harness/search/default_faults.hpp"
#include "nemesis/fault_kind.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/worker_lock.hpp"
#include "programs/workers/command.hpp"
#include "programs/workers/start_date.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

namespace fs = std::filesystem;

/// A number of the command line, whole and not negative.
Checked<std::uint64_t> number(const std::string& flag, const std::string& text) {
  std::uint64_t value = 0;
  const char* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, value);
  if (text.empty() || read.ec != std::errc() || read.ptr != end) {
    return wrong_usage(fmt::format("{} must be a non-negative integer, not \"{}\"", flag, text));
  }
  return value;
}

bool looks_like_file(const std::string& word) {
  return word.find('/') != std::string::npos || word.ends_with(".toml");
}

Scenario scenario_of_program(const std::string& command, const std::string& directory) {
  Scenario scenario;
  scenario.lock = scenario.workload = worker_lock;
  scenario.programs.command = command;
  if (!directory.empty())
    scenario.programs.directory = fs::canonical(directory).string();
  return scenario;
}

/// The scenario that the flags then change.
Checked<Scenario> starting_point(const ScenarioRequest& request) {
  const std::string& word = request.lock;
  const std::vector<std::string>& services = request.services;
  std::error_code absent;
  if (find_backend(word) == nullptr && names_deployment(word))
    return scenario_of_deployment(word, services);
  if (word.ends_with(".yml") || word.ends_with(".yaml")) {
    return complain(
        {ExitCode::bad_file,
         "a Compose file has no load and no invariant, so it is not a test yet",
         word,
         {},
         "draft a lockstep.toml from this file with: lockstep init " + shell_word(word)});
  }
  if (find_backend(word) == nullptr && workers::names_program(word, request.directory)) {
    const std::string command = workers::command_for(word, request.directory);
    if (needs_deployment(services))
      return deployment_of_program(command, services, request.directory);
    return scenario_of_program(command, request.directory);
  }
  if (find_backend(word) == nullptr &&
      fs::is_regular_file(fs::path(word) / "scenario.toml", absent))
    return load_scenario(fs::path(word) / "scenario.toml");
  if (looks_like_file(word) || (find_backend(word) == nullptr && fs::is_regular_file(word, absent)))
    return load_scenario(word);
  if (find_backend(word) == nullptr) {
    if (const NamedScenario* known = find_named_scenario(word)) return known->scenario;
    std::vector<std::string> names = names_in(all_backends());
    for (const NamedScenario& known : named_scenarios()) names.push_back(known.name);
    return unknown_lock(fmt::format("unknown lock or scenario \"{}\"", word), word, names);
  }
  Scenario scenario;
  scenario.lock = word;
  return scenario;
}

/// Puts one --set where it belongs: with the lock, or else with the workload.
Checked<void> set(Scenario& scenario, const std::string& setting) {
  const std::string where = "--set " + setting;
  const std::size_t equals = setting.find('=');
  if (equals == std::string::npos) {
    return wrong_usage("--set needs a name and a value", where,
                       "write NAME=VALUE, such as --set lease=10s");
  }
  const std::string name = parameter_named(setting.substr(0, equals), scenario);
  std::vector<std::string> known = program_options_of(scenario);
  if (std::ranges::count(known, name) > 0) {
    const auto done = set_program_option(scenario.programs, name, setting.substr(equals + 1));
    return done ? Checked<void>() : wrong_usage(done.error().text, where);
  }
  const Backend* backend = find_backend(scenario.lock);
  const Workload* workload = find_workload(scenario.workload);
  for (const auto& [parameters, settings] :
       {std::pair(backend->parameters, &scenario.lock_settings),
        std::pair(workload->parameters, &scenario.workload_settings)}) {
    if (backend->guests != nullptr && settings == &scenario.workload_settings) continue;
    for (const Parameter& parameter : parameters) {
      known.emplace_back(parameter.name);
      if (parameter.name != name) continue;
      Result<SettingValue> value = parse_setting(parameter, setting.substr(equals + 1));
      if (!value) return wrong_usage(value.error().text, where);
      settings->put(name, std::move(*value));
      return {};
    }
  }
  std::string advice = did_you_mean(name, known);
  if (backend->guests != nullptr && advice.empty()) {
    advice = fmt::format("use one of {}", fmt::join(known, ", "));
  } else if (advice.empty()) {
    advice = fmt::format("run 'lockstep list locks {}' or 'lockstep list workloads {}'",
                         scenario.lock, scenario.workload);
  }
  return wrong_usage(fmt::format("unknown setting \"{}\" for {}", name, scenario.lock), where,
                     advice);
}

Checked<void> apply_names(Scenario& scenario, const ScenarioRequest& request) {
  if (request.workload) scenario.workload = *request.workload;
  if (find_workload(scenario.workload) == nullptr) {
    return wrong_usage(fmt::format("unknown workload \"{}\"", scenario.workload),
                       "--workload " + scenario.workload,
                       advice_for_name(scenario.workload, names_in(all_workloads()), "workloads"));
  }
  if (!request.resource) return {};
  const auto policy = resource_policy_named(*request.resource);
  if (!policy) {
    return wrong_usage(fmt::format("unknown resource policy \"{}\"", *request.resource),
                       "--resource " + *request.resource,
                       "use unfenced, fence-writes, fence-all, compare-version or same-store");
  }
  scenario.resource = *policy;
  return {};
}

Checked<void> apply_numbers(Scenario& scenario, const ScenarioRequest& request) {
  if (request.clients) {
    const auto clients = number("--clients", *request.clients);
    if (!clients) return complain(clients.error());
    scenario.clients = static_cast<std::int64_t>(
        std::min<std::uint64_t>(*clients, std::numeric_limits<std::int64_t>::max()));
  }
  if (request.duration) {
    const auto duration = length_of_time("--duration", *request.duration);
    if (!duration) return complain(duration.error());
    scenario.duration = *duration;
  }
  if (request.seed) {
    const auto seed = number("--seed", *request.seed);
    if (!seed) return complain(seed.error());
    scenario.seed = *seed;
  }
  return {};
}

Checked<void> apply_service(Scenario& scenario, const ScenarioRequest& request) {
  if (request.services.empty()) return {};
  const std::string& text = request.services.back();
  const std::string where = "--service " + text;
  if (runs_deployment(scenario)) {
    scenario.programs.services = request.services;
    return {};
  }
  if (scenario.lock == worker_lock && request.services.size() > 1) {
    return wrong_usage("a saved run of a program can have only one service", where,
                       "pass the program instead of the scenario file");
  }
  if (scenario.lock != worker_lock) {
    return wrong_usage(fmt::format("{} has its own servers", scenario.lock), where,
                       "remove --service, which applies only to your own programs");
  }
  scenario.programs.services = {text};
  const auto loaded = deployment::deployment_of(scenario);
  if (!loaded) return wrong_usage(loaded.error().text, where, loaded.error().advice);
  return {};
}

Checked<void> apply_start_date(Scenario& scenario) {
  if (!uses_real_programs(scenario)) return {};
  const std::string date = workers::resolve_start_date(scenario.programs.start_date);
  const Result<Duration> parsed = workers::parse_start_date(date);
  if (!parsed) return wrong_usage(parsed.error().text, "start_date");
  scenario.programs.start_date = date;
  return {};
}

Checked<void> apply(Scenario& scenario, const ScenarioRequest& request) {
  Checked<void> applied = apply_names(scenario, request);
  if (applied) applied = apply_service(scenario, request);
  if (applied) applied = apply_numbers(scenario, request);
  for (const std::string& setting : request.settings) {
    if (applied) applied = set(scenario, setting);
  }
  return applied ? apply_start_date(scenario) : applied;
}

/// Long work is no fault that can be injected. A model works for longer, and the requests of a
/// program are delayed.
Checked<void> apply_long_work(Scenario& scenario, ScenarioRequest& request) {
  if (find_fault_kind("long-work") != nullptr || std::erase(request.faults, "long-work") == 0)
    return {};
  const Backend& backend = *find_backend(scenario.lock);
  Scenario whole = scenario;
  fill_defaults(whole);
  if (backend.guests != nullptr || !whole.lock_settings.contains(backend.lease)) {
    const std::string_view slow = name_of(FaultId::delayed_write);
    if (std::ranges::count(request.faults, slow) == 0) request.faults.emplace_back(slow);
    return {};
  }
  const SettingValue work = whole.lock_settings.duration(backend.lease) * 2;
  request.settings.push_back("work_max=" + to_text(work));
  if (request.faults.empty()) request.faults = {"none"};
  return set(scenario, request.settings.back());
}

/// Stands for a calm run where kinds of faults are named.
constexpr std::string_view no_faults = "none";

Checked<void> check_faults(const std::vector<std::string>& faults) {
  for (const std::string_view alone : {no_faults, default_faults_name}) {
    if (std::ranges::find(faults, alone) == faults.end()) continue;
    if (faults.size() == 1) return {};
    const std::string name = alone == no_faults ? "none" : "default";
    return wrong_usage(fmt::format("\"{}\" cannot be combined with other faults", name),
                       "--faults " + name, "use it alone, or name each fault");
  }
  for (const std::string& fault : faults) {
    if (is_fault_name(fault)) continue;
    return wrong_usage(fmt::format("unknown fault \"{}\"", fault), "--faults " + fault,
                       advice_for_fault(fault));
  }
  return {};
}

std::string_view flag_of(const std::string& where) {
  if (where == "clients") return "--clients";
  if (where == "duration") return "--duration";
  if (where == "resource") return "--resource";
  if (where.find("settings") != std::string::npos) return "--set";
  return "";
}

/// The names of what was said of a scenario, as the usual trials know them.
std::vector<std::string> given_in(const ScenarioRequest& request, const Scenario& base) {
  std::vector<std::string> given;
  if (request.workload) given.emplace_back("workload");
  if (request.resource) given.emplace_back("resource");
  if (request.clients) given.emplace_back("clients");
  if (request.duration) given.emplace_back("duration");
  for (const std::string& setting : request.settings) {
    given.push_back(parameter_named(setting.substr(0, setting.find('=')), base));
  }
  // A named fault may change a lock's default settings, but not those of a scenario.
  if (find_backend(request.lock) == nullptr && !request.faults.empty()) {
    for (const Settings::Entry& entry : base.lock_settings.entries()) given.push_back(entry.name);
  }
  return given;
}

/// The kinds to draw from: the usual trials need a lock that is known by its name.
std::vector<std::string> kinds_of(const ScenarioRequest& request, const Scenario& base) {
  if (request.faults.size() != 1) return request.faults;
  if (request.faults.front() == no_faults) return {};
  const bool usual = request.faults.front() == default_faults_name;
  const bool trials = find_backend(request.lock) != nullptr && supports_default_faults(base);
  return usual && (!trials || request.fault_every) ? fallback_faults(base) : request.faults;
}

}  // namespace

Checked<Duration> length_of_time(const std::string& flag, const std::string& text) {
  Duration value{};
  if (!parse_duration(text, value) || value <= Duration::zero()) {
    return wrong_usage(
        fmt::format("{} must be a positive duration such as 250ms or 60s, not \"{}\"", flag, text));
  }
  return value;
}

Checked<DrawOptions> drawing(const ScenarioRequest& as_typed) {
  const Checked<ProjectFile> project =
      find_backend(as_typed.lock) == nullptr ? project_file_of(as_typed.lock) : ProjectFile();
  if (!project) return complain(project.error());
  ScenarioRequest request = with_project(as_typed, *project);
  std::ranges::replace(request.faults, std::string(name_of(FaultId::contention)), no_faults);
  Checked<Scenario> scenario = starting_point(request);
  if (!scenario) return complain(scenario.error());
  Checked<void> ok = apply(*scenario, request);
  if (ok) ok = check_deployment(*scenario, request.lock);
  if (ok) ok = apply_long_work(*scenario, request);
  if (ok) ok = check_faults(request.faults);
  if (!ok) return complain(ok.error());
  fill_defaults(*scenario);
  for (const Problem& problem : problems_of(*scenario)) {
    const bool names_field =
        problem.what.starts_with(problem.where.substr(problem.where.rfind('.') + 1) + ' ');
    return wrong_usage(names_field ? problem.what : problem.where + ": " + problem.what,
                       std::string(flag_of(problem.where)));
  }
  DrawOptions options;
  options.base = std::move(*scenario);
  options.faults = kinds_of(request, options.base);
  options.given = given_in(request, options.base);
  options.swarm = request.swarm;
  for (const std::string& fault : request.faults) {
    const std::string why = why_impossible(options, fault);
    if (!why.empty()) return wrong_usage(why, "--faults " + fault);
  }
  if (request.fault_every) {
    if (options.faults.empty()) {
      return wrong_usage("--fault-every needs faults to inject",
                         "--fault-every " + *request.fault_every,
                         "add --faults, such as --faults pause");
    }
    const Checked<Duration> every = length_of_time("--fault-every", *request.fault_every);
    if (!every) return complain(every.error());
    options.fault_every = *every;
  }
  return options;
}

Bounds bounds_of(const ScenarioRequest& request) {
  Bounds bounds;
  bounds.events = request.max_events;
  bounds.processor = std::chrono::seconds(request.max_cpu);
  bounds.patience = std::chrono::seconds(request.max_wait);
  bounds.memory = request.max_memory << 20;
  return bounds;
}

}  // namespace lockstep
