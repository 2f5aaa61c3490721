#pragma once
// Knows the clients' roles at a lock while a run goes on, from the points that they reach.

#include <set>
#include <string>
#include <vector>

#include "harness/assess/trial.hpp"

namespace lockstep::assess {

class WaitOrder {
 public:
  /// `attempt_points` must outlive this object.
  explicit WaitOrder(const std::set<std::string>& attempt_points) : points_(&attempt_points) {}

  /// Must be called for each visit, in order.
  void on_visit(const std::string& point, const std::string& client, const Record& record,
                WorldTime now);

  /// The waiter that has this role now, with a holder ahead of it and a waiter behind it. Empty if
  /// there is none.
  std::string waiter_in(Victim role, const Record& record, WorldTime now) const;

 private:
  struct Waiter {
    std::string client;
    WorldTime since;
  };

  const std::set<std::string>* points_;
  std::vector<Waiter> waiters_;  // in the order of their arrival
};

}  // namespace lockstep::assess
