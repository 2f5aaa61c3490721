// lockstep explain: shows a saved run without comparing it with its saved result.
#include "cli/commands/run_steps.hpp"
#include "cli/input/checkout.hpp"
#include "cli/input/saved_scenarios.hpp"
#include "cli/verbs.hpp"

namespace lockstep {
namespace {

SavedRun as_saved_run(const NamedScenario& named) {
  SavedRun saved;
  saved.scenario = named.scenario;
  saved.scenario_path = named.name;
  return saved;
}

}  // namespace

Checked<ExitCode> explain(const ExplainRequest& request, VerbContext context) {
  const Checked<SavedRun> saved = is_built_in_scenario(request.run)
                                      ? as_saved_run(*find_named_scenario(request.run))
                                      : load_run(request.run);
  if (!saved) return complain(saved.error());
  note_checkout(saved->scenario, request.run, context.terminal);
  return show_steps(request, *saved, true, context);
}

}  // namespace lockstep
