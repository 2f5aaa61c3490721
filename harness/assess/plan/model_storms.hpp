#pragma once
// Fits the storms to a built-in lock or a plugin.

#include <memory>
#include <vector>

#include "harness/assess/plan/adversary.hpp"
#include "harness/assess/plan/storm_source.hpp"

namespace lockstep::assess {

/// What the first runs of a lock have shown.
struct ModelPace {
  Duration lease{};
  Duration time_per_hold{};
  bool has_datagrams = false;
};

class ModelStorms {
 public:
  /// `make` adds the lock's settings and the conditions that follow from the faults.
  ModelStorms(const Scenario& base, const ModelPace& pace, const FaultSelection& selection,
              StormSource::TrialMaker make);

  /// Null if no fault of a storm is selected.
  const StormSource* source() const { return source_.get(); }
  /// Gives the adversary a share without an end, because the plan decides how long a test is.
  void join(Adversary& adversary) const;
  /// Whether the lock sends datagrams, or has servers of its own.
  bool has_own_protocol() const { return has_own_protocol_; }
  /// Such a lock gets some hazards alone too, so that each counts as tested. Each uses up a seed.
  std::vector<Trial> single_hazards(std::uint64_t& seed) const;

 private:
  FaultSelection selection_;
  StormSource::TrialMaker make_;
  bool has_own_protocol_;
  StormTarget target_;
  std::shared_ptr<StormSource> source_;
};

}  // namespace lockstep::assess
