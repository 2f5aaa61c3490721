#pragma once
// Runs the interleavings of one race. A rival that comes earlier may take another branch and use
// other data, so each run can add further stops, as in dynamic partial-order reduction (Flanagan
// and Godefroid, 2005).

#include <set>
#include <string>
#include <vector>

#include "checker/work/footprint.hpp"
#include "harness/directed/races/race_list.hpp"

namespace lockstep::directed {

class StopSearch {
 public:
  /// It adds to `single_threaded` the groups whose replicas cannot serve a rival during a stop.
  StopSearch(const Race& race, Experiments& runs, std::set<std::string>& single_threaded);

  /// One for each serial order.
  const std::vector<Outcome>& serial_runs() const { return serial_runs_; }
  /// Those with one stop: on two replicas, and then on one.
  std::vector<Outcome> run_single_stops();
  /// Wherever a rival has got past the stopped unit, it also stops, and lets that unit end first.
  std::vector<Outcome> run_double_stops();
  /// Wherever a rival has waited for a lock, the stop outlasts its patience, but no lease. A
  /// request that then fails has done so because of the delay, so it returns only the runs without
  /// one.
  std::vector<Outcome> run_long_stops();
  /// Whether a unit has left out a statement that conflicts with its rivals in its serial order.
  bool has_missed_stop() const { return has_missed_stop_; }

 private:
  /// The unit that comes first in one serial order, with the stops that the rivals pass.
  struct Role {
    Order order;
    std::vector<UnitStatement> passed{};
    std::vector<Order> with_long_stops{};  // for those at which they wait for a lock
  };

  bool is_stopped_in(const Order& serial) const;
  std::vector<Footprint> rivals_in(const Outcome& outcome, const OrderedUnit& stopped) const;
  void run_stops(const Outcome& serial, std::vector<Outcome>& outcomes);
  void run_between_steps(const Outcome& serial, std::vector<Outcome>& outcomes);
  void run_on_one_replica(Order order, const Footprint& unit, const std::vector<Footprint>& rivals,
                          std::vector<Outcome>& outcomes);

  const Race& race_;
  const Order order_;
  Experiments& runs_;
  std::set<std::string>& single_threaded_;
  std::vector<Outcome> serial_runs_;
  std::vector<Role> roles_;
  bool has_missed_stop_ = false;
};

}  // namespace lockstep::directed
