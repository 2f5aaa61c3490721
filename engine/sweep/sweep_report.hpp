#pragma once
// The counts of a sweep as checks, gaps and failure rates.

#include <vector>

#include "engine/sweep/sweep_job.hpp"
#include "findings/test_report.hpp"
#include "harness/analysis/odds.hpp"

namespace lockstep {

/// One row for each entry of SweepResult::properties, and then for the other required properties.
std::vector<CheckRow> checks_of(const FinishedSweep& sweep);

/// The findings must be in the order of a report.
TestReport report_of_sweep(const FinishedSweep& sweep, std::vector<Finding> findings);

/// Whether the lock guaranteed the property in a run that violated it, or else in any run.
bool promised(const PropertyCount& count);

/// The chance that a hold violates the property: of the holds up to the first violation of each
/// run, and all holds of the runs without one, those that were violations. Trials until the first
/// event, so this is the usual estimator of a hazard, events by exposure: it does not fall as runs
/// grow longer. The interval is that of a fixed number of trials, an approximation.
Odds hazard_of(const PropertyCount& count);

}  // namespace lockstep
