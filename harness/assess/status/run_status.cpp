#include "harness/assess/status/run_status.hpp"

#include "harness/assess/plan/plan.hpp"
#include "harness/assess/status/classify.hpp"
#include "harness/contained.hpp"
#include "harness/search/default_faults.hpp"

namespace lockstep::assess {

std::optional<TestStatus> status_of_model_run(const Outcome& outcome) {
  if (!supports_default_faults(outcome.scenario)) return std::nullopt;
  DrawOptions options{.base = outcome.scenario, .faults = {}};
  options.base.faults.clear();
  const std::unique_ptr<Plan> plan = plan_for_model(options);
  // The probes show whether a holder stops at its own deadline.
  for (const Trial& trial : plan->next_round()) {
    if (trial.is_probe) plan->learn(trial, watched_run(trial.scenario));
  }
  const Trial trial{.scenario = outcome.scenario,
                    .conditions = plan->conditions_of(outcome.scenario)};
  const std::optional<Symptom> symptom = classify(outcome, trial, plan->type());
  return symptom ? status_of(symptom->kind, {}) : TestStatus::pass;
}

}  // namespace lockstep::assess
