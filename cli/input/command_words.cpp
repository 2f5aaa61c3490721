// Prints the command line that repeats a request. scenario_source.hpp declares these functions.
#include <fmt/format.h>

#include <algorithm>

#include "cli/input/scenario_source.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/search/default_faults.hpp"
#include "programs/deployment/config/secrets.hpp"

namespace lockstep {

std::string plug_in_flags(const std::vector<std::string>& plugins) {
  std::string flags;
  for (const std::string& plugin : plugins) flags += " --plugin " + shell_word(plugin);
  return flags;
}

std::string words_of(const ScenarioRequest& request, bool with_seed) {
  const ScenarioRequest usual{};
  std::string words =
      plug_in_flags(request.plugins) + " " + shell_path(deployment::without_secrets(request.lock));
  const auto flag = [&](const char* name, const std::optional<std::string>& value) {
    if (value) words += fmt::format(" {} {}", name, shell_word(*value));
  };
  const auto limit = [&](const char* name, std::uint64_t value, std::uint64_t without) {
    if (value != without) words += fmt::format(" {} {}", name, value);
  };
  flag("--workload", request.workload);
  flag("--resource", request.resource);
  for (const std::string& service : request.services)
    flag("--service", deployment::without_secrets(service));
  const std::string faults = fmt::format("{}", fmt::join(request.faults, ","));
  if (!faults.empty()) flag("--faults", faults == default_faults_name ? "default" : faults);
  flag("--fault-every", request.fault_every);
  flag("--clients", request.clients);
  flag("--duration", request.duration);
  for (const std::string& setting : request.settings)
    flag("--set", deployment::without_secrets(setting));
  limit("--max-events", request.max_events, usual.max_events);
  limit("--max-cpu", request.max_cpu, usual.max_cpu);
  limit("--max-wait", request.max_wait, usual.max_wait);
  limit("--max-memory", request.max_memory, usual.max_memory);
  if (request.swarm) words += " --swarm";
  if (with_seed) flag("--seed", request.seed);
  return words;
}

std::string command_of(const ScenarioRequest& request, bool with_seed) {
  return "lockstep run" + words_of(request, with_seed);
}

}  // namespace lockstep
