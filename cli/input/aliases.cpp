#include "cli/input/aliases.hpp"

#include "engine/resolved_scenario.hpp"

namespace lockstep {

void resolve_aliases(ScenarioRequest& request) {
  Scenario named;
  named.lock = request.lock;
  named.workload = request.workload.value_or(named.workload);
  for (std::string& setting : request.settings) {
    const std::string name = setting.substr(0, setting.find('='));
    // Only this name also fits the other locks of the command.
    if (parameter_named(name, named) == "lease") setting.replace(0, name.size(), "lease");
  }
}

}  // namespace lockstep
