#pragma once
// What `lockstep test` counts as a bug of a cluster of real servers, and which risk a run shows.
// A run has several episodes, so its faults decide, and not its trial.

#include <optional>
#include <string>

#include "harness/assess/classify.hpp"

namespace lockstep::assess {

/// `damage` is the worst violation that reached the data, or null.
std::optional<Symptom> bug_of_cluster(const Outcome& outcome, const Verdict* damage);

/// The identifier of the risk behind a violation that is no bug.
std::string risk_of_cluster(const Outcome& outcome, const Verdict& violation);

}  // namespace lockstep::assess
