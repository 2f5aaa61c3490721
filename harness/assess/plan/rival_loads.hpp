#pragma once
// If every trial sent every load, ten times the endpoints would cost a hundred times as much. So a
// trial sends only the loads whose points it tests, and their rivals: those that use the same data.

#include <set>
#include <span>
#include <string>
#include <vector>

#include "harness/assess/plan/fault_selection.hpp"
#include "harness/assess/plan/point_trials.hpp"

namespace lockstep::assess {

struct RivalLoads {
  LoadNumbers loads;
  std::set<std::string> points;  // of the loads that it tests, in the serial run
  Observation seen{};            // without points if its own run was unusable
};

/// Whether the test has enough loads and faults to gain from smaller trials.
bool needs_rival_loads(const Outcome& observed, const FaultSelection& selection);
/// The run's requests one after the other, which shows the rows that each has really changed.
Trial serial_probe(const Outcome& observed);
/// Returns none if the run does not show which data each load uses. A load with very many rivals
/// is in none.
std::vector<RivalLoads> rival_loads_of(const Outcome& serial);

Trial probe_of(const RivalLoads& set, const Outcome& observed);
/// Stores the points of that probe in its set, unless the loads do not work without the others.
void observe_rival_loads(const Outcome& probe, const Outcome& observed,
                         std::vector<RivalLoads>& sets);

/// Sets Point::is_tested_elsewhere, so that one observation remains for each point. `whole` is the
/// run with all loads, which keeps the points that no set has.
void distribute_points(Observation& whole, std::span<RivalLoads> sets);

}  // namespace lockstep::assess
