// lockstep explain: shows a saved run without comparing it with its saved result.
#include "cli/commands/run_steps.hpp"
#include "cli/verbs.hpp"

namespace lockstep {

Checked<ExitCode> explain(const ExplainRequest& request, const VerbContext& context) {
  return show_steps(request, StepsUse::by_property, context);
}

}  // namespace lockstep
