#pragma once
// Where a fault does the most harm. The margins of `lockstep test` and the points of `lockstep
// envelope` are both measured there.

#include <vector>

#include "core/fault_table.hpp"
#include "harness/assess/experiments/heartbeats.hpp"
#include "harness/contained.hpp"

namespace lockstep::assess {

/// A model's scenario in which every hold has this much work.
Scenario with_work(Scenario scenario, Duration work);

/// Whether the fault uses up the lease that remains, so that its margin depends on its moment.
bool uses_up_lease(FaultId fault);

/// The moments of a program's run without faults at which this fault finds least lease left.
std::vector<Heartbeat> riskiest_moments(const Outcome& fault_free, FaultId fault);

/// The worst moments of one scenario, whose holds all get their longest work.
class WorstMoments {
 public:
  /// Runs the scenario once, to find its renewals.
  WorstMoments(Scenario scenario, const Bounds& bounds);

  /// One run for each step of a hold and for each riskiest renewal, in which these faults begin
  /// there. A drift begins with the run.
  std::vector<Scenario> runs_with(const std::vector<Fault>& faults) const;

 private:
  Outcome observed_;
  std::vector<Heartbeat> heartbeats_;
};

}  // namespace lockstep::assess
