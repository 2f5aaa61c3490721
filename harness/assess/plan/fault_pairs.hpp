#pragma once
// The adversary's aimed faults for programs that form no cluster. The plan waits for recovery
// after each fault. Here a second one follows at once, at another point or in another client.

#include <set>
#include <string>
#include <vector>

#include "harness/assess/plan/point_trials.hpp"
#include "harness/assess/plan/schedule.hpp"

namespace lockstep::assess {

class FaultPairs final : public ScheduleSource {
 public:
  FaultPairs(const Observation& seen, const Profile& profile);

  bool is_empty() const { return usual_.empty(); }

  Schedule::Episode draw_episode(Random& random) const override;
  Schedule draw_schedule(Random& random) const override;
  Trial trial_of(const Schedule& schedule) const override;
  void learn(const Outcome& outcome) override;

 private:
  /// The faults that every correct lock tolerates, so that no risk hides a bug.
  std::vector<Attempt> faults_at(const Point& point) const;

  Profile profile_;
  Trial empty_;
  std::set<std::string> known_;  // points
  std::vector<Attempt> usual_;
  std::vector<Attempt> revealed_;  // with the fault that has led to their point
};

}  // namespace lockstep::assess
