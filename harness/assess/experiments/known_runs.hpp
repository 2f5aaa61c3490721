#pragma once
// The findings of one test need many of the same controls, which real programs run only once.

#include <algorithm>
#include <memory>
#include <mutex>
#include <vector>

#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// Several threads may use it at once.
class KnownRuns {
 public:
  /// Returns null if the scenario has not been run.
  std::shared_ptr<const TrialRun> find(const Scenario& scenario) const {
    const std::lock_guard lock(mutex_);
    const auto known = std::ranges::find_if(
        runs_, [&](const auto& one) { return one->outcome.scenario == scenario; });
    return known == runs_.end() ? nullptr : *known;
  }

  void add(std::shared_ptr<const TrialRun> run) {
    const std::lock_guard lock(mutex_);
    runs_.push_back(std::move(run));
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::shared_ptr<const TrialRun>> runs_;
};

}  // namespace lockstep::assess
