#pragma once
// Turns the adversary's schedules into storms.

#include <functional>

#include "harness/assess/plan/schedule.hpp"
#include "harness/assess/plan/storm.hpp"

namespace lockstep::assess {

constexpr std::size_t episodes_per_storm = 3;

class StormSource final : public ScheduleSource {
 public:
  /// Makes the trial of a seed. It must call `add_faults`, which also sets the duration.
  using TrialMaker =
      std::function<Trial(std::uint64_t seed, const std::function<void(Trial&)>& add_faults)>;

  StormSource(StormTarget target, FaultSelection selection, std::uint64_t first_seed,
              TrialMaker make);

  Schedule::Episode draw_episode(Random& random) const override;
  Schedule draw_schedule(Random& random) const override;
  Trial trial_of(const Schedule& schedule) const override;
  /// A storm that depends on nothing but its seed.
  Scenario scenario_of(std::uint64_t seed) const;

 private:
  StormTarget target_;
  FaultSelection selection_;
  std::uint64_t first_seed_;
  TrialMaker make_;
};

}  // namespace lockstep::assess
