#pragma once
// Prepares a run for diagnose. Every command uses this, so all of them show one cause.

#include <string>

#include "cli/output/run_files.hpp"
#include "cli/verbs.hpp"
#include "reports/text/answer.hpp"

namespace lockstep {

/// If the run violates a property, adds its trace and its counterfactuals, and selects the property
/// that a saved scenario is about. `saved` is the scenario that the user named, or null.
void prepare_diagnosis(Outcome& outcome, const NamedScenario* saved, const Bounds& bounds = {});

/// Runs the scenario with tracing, and calls prepare_diagnosis().
TimedOutcome explained_run(const Scenario& scenario, const NamedScenario* saved = nullptr,
                           const Bounds& bounds = {});

/// The color and the detail that the terminal, -q and -v select.
reports::TextOptions text_options(const VerbContext& context, bool verbose);

/// The path of `file` in the output directory.
std::string path_in(const std::string& directory, const std::string& file);

}  // namespace lockstep
