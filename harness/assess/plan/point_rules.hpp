#pragma once
// Which faults are tried at which points of a program.

#include <span>
#include <vector>

#include "harness/assess/plan/profile.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// Only a pause outlasts a longer lease, because all other nodes can be idle meanwhile.
constexpr Duration longest_tested_lease = 10min;

struct PointRule {
  /// A point that does not recur needs a run for each fault, so only the main faults go to each.
  /// The others do if the program has no recurring point for them. Hardly any application survives
  /// a fault `on_request`, or it is slow to test, so only --faults adds it. Runs of a cluster are
  /// slow, and its recipes have the faults of its servers.
  enum class Rank : std::uint8_t {
    main,
    usual,
    for_holding_clients,  // on request for a cluster whose own members are the holders
    on_request_for_clusters,
    not_for_clusters,
    on_request
  };

  Condition condition;
  Rank rank;
  /// Returns no fault if this one would show nothing new at the point.
  std::vector<PointFault> (*faults_at)(const Point& point, const Profile& profile,
                                       const Scenario& scenario);
  bool reveals_points = false;  // It makes the program handle an error or take over a lock.
  /// Whether the fault is also tried as the last event of a run; null if never.
  bool (*is_tried_last)(const Point& point) = nullptr;
  /// A long fault costs much, and differs little between the points of one lock.
  std::size_t most_points = SIZE_MAX;
};

/// The most productive come first. The first two are the pause and the crash.
std::span<const PointRule> point_rules();

}  // namespace lockstep::assess
