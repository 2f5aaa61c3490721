#pragma once
// Fits the storms to real programs, from a run without faults.

#include <memory>
#include <string>

#include "harness/assess/plan/adversary.hpp"
#include "harness/assess/plan/profile.hpp"
#include "harness/assess/plan/storm_source.hpp"

namespace lockstep::assess {

class ProgramStorms {
 public:
  ProgramStorms(const Outcome& observed, const Profile& profile, FaultSelection selection);

  /// Whether the programs are peers, or use a cluster of servers. Others are plain workers.
  bool has_protocol() const { return has_protocol_; }
  /// Whether that protocol elects no leader. The faults of a cluster aim at its leader, and little
  /// is left of them without one.
  bool lacks_leader() const { return lacks_leader_; }
  const StormTarget& target() const { return target_; }
  Duration first_hold() const { return first_hold_; }
  Duration observed_length() const { return observed_length_; }

  /// Null for an application, and if no fault of a storm is selected.
  const std::shared_ptr<StormSource>& source() const { return source_; }
  /// Cheap programs get more. It depends on no clock, so every machine makes the same runs.
  Adversary::Share share() const;
  /// Says what is not tested, if a test cannot afford the storms that are selected.
  std::string left_out() const;

 private:
  void add_nodes(const Outcome& observed, const Profile& profile);
  void add_points(const Record& record);
  void add_streams(const DatagramLog& log);

  FaultSelection selection_;
  StormTarget target_;
  std::shared_ptr<StormSource> source_;
  Duration first_hold_{};
  Duration observed_length_{};
  std::uint64_t events_per_storm_ = 1;
  bool has_protocol_ = false;
  bool lacks_leader_ = false;
};

}  // namespace lockstep::assess
