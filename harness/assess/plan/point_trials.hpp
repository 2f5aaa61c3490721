#pragma once
// Packs the attempts at a program's points into as few runs as possible. A run has one kind of
// fault, so that a known risk cannot hide a bug, and no crash repairs what an error has broken.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/plan/point_rules.hpp"
#include "harness/assess/status/lock_evidence.hpp"

namespace lockstep::assess {

/// A run without faults, and the points that no earlier one showed.
struct Observation {
  Scenario scenario;
  std::vector<Point> points;
};

/// The run to which a rule's attempts are added.
Trial trial_without_attempts(const Observation& seen, const Profile& profile,
                             const PointRule& rule);

/// One list of trials for each rule that applies. It adds the attempts that a limit removes to
/// `skipped`.
std::vector<std::vector<Trial>> point_trials(const Observation& seen, const Profile& profile,
                                             bool has_recurring_points,
                                             const FaultSelection& selection,
                                             std::uint64_t& skipped);

/// All locks of a program share the point of a reported hold, so a fault there tests only one of
/// them. These trials have its faults for each of the locks, which must have sightings.
std::vector<Trial> lock_trials(const std::map<std::string, LockEvidence>& locks,
                               const Observation& seen, const Profile& profile,
                               const FaultSelection& selection);

/// Trials for the attempts that a run did not make, that could not have failed, or whose result it
/// could not check.
std::vector<Trial> retries_of(const Trial& trial, const TrialRun& run, bool is_conclusive);

/// A pause and a crash at each point that the run's faults have led to, apart from `usual` ones.
std::vector<Trial> trials_at_new_points(const Trial& trial, const TrialRun& run,
                                        const std::set<std::string>& usual, const Profile& profile);

}  // namespace lockstep::assess
