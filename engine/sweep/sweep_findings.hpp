#pragma once
// Turns the failing runs of a sweep into findings. A sweep keeps only counts and scenarios, so this
// repeats some of the runs.

#include <optional>
#include <string>

#include "engine/shrunk_run.hpp"
#include "engine/single_run.hpp"
#include "engine/sweep/sweep_job.hpp"

namespace lockstep {

struct SweepInvestigation {
  bool explains_all = false;  // Otherwise only the first finding gets a trace and a verified fix.
  std::optional<ShrinkOptions> shrinking{};  // of the first finding
};

struct InvestigatedSweep {
  TestReport report;
  /// The run of the first finding. Without a finding, it is the first run with any violation.
  std::optional<ExplainedRun> main{};
  std::optional<ShrunkRun> shrunk{};  // how `main` came about
};

InvestigatedSweep investigate(const FinishedSweep& sweep, const SweepInvestigation& how,
                              JobObserver& observer);

/// Returns nothing if the scenario cannot be run here, for example without its plugin.
std::optional<Scenario> scenario_of(const FailureRow& failure);

}  // namespace lockstep
