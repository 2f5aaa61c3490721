#pragma once
// Picks a few runs of real programs that together show all that a test has seen them do.

#include <set>
#include <string>
#include <vector>

#include "core/outcome.hpp"

namespace lockstep::assess {

struct RunBehavior {
  Scenario scenario{};
  /// Its points, kinds of message, faults and errors. It is empty for a model or an application.
  std::set<std::string> traits{};
};
RunBehavior behavior_of(const Outcome& outcome);

class VariedRuns {
 public:
  /// Keeps the run if it has a new trait. A storm may reach new code without one.
  void add(const RunBehavior& run, bool is_storm);
  /// The first run comes first, and then the storms, which cover most.
  std::vector<Scenario> scenarios() const;

 private:
  std::set<std::string> traits_;
  std::vector<Scenario> planned_;
  std::vector<Scenario> storms_;
};

}  // namespace lockstep::assess
