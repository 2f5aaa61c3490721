#pragma once
// The trials for programs that implement a lock's protocol themselves: a fault for each kind of
// message, a power loss of all nodes, and the storms of the guided search.

#include <vector>

#include "harness/assess/plan/profile.hpp"
#include "harness/assess/plan/schedule.hpp"
#include "harness/assess/plan/storm.hpp"

namespace lockstep::assess {

class ProtocolTrials final : public ScheduleSource {
 public:
  ProtocolTrials(const Outcome& observed, const Profile& profile, FaultSelection selection);

  /// Whether the programs are peers, or use servers that elect no leader. The faults of a cluster
  /// aim at its leader, and little is left of them without one.
  bool lacks_leader() const { return lacks_leader_; }
  /// False if no fault of a storm is selected, or if a cluster with a leader is too slow for them.
  bool has_storms() const;
  /// Cheap programs get more. It depends on no clock, so every machine makes the same runs.
  std::size_t storms_per_test() const;
  /// The trials that a pass needs.
  std::vector<Trial> of_one_pass() const;

  Schedule::Episode draw_episode(Random& random) const override;
  Schedule draw_schedule(Random& random) const override;
  Trial trial_of(const Schedule& schedule) const override;

 private:
  std::vector<Trial> trials_of_messages() const;
  Trial trial_of_blackouts() const;
  Trial trial_of_outages_in_holds() const;

  Scenario base_;
  FaultSelection selection_;
  std::shared_ptr<const DatagramLog> datagrams_;
  StormTarget target_;
  Duration first_hold_{};
  Duration episode_{};  // long enough for a dozen holds, and for a few leases
  Duration observed_length_{};
  std::uint64_t events_per_storm_ = 0;
  bool lacks_leader_ = false;
};

}  // namespace lockstep::assess
