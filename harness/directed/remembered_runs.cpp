#include "harness/directed/remembered_runs.hpp"

#include <algorithm>

#include "core/cancellation.hpp"

namespace lockstep::directed {

std::vector<Outcome> RememberedRuns::run(std::span<const Scenario> batch) {
  std::vector<std::optional<Outcome>> recalled;
  std::vector<Scenario> missing;
  for (const Scenario& scenario : batch) {
    if (!recalled.emplace_back(recall(scenario)) && std::ranges::count(missing, scenario) == 0)
      missing.push_back(scenario);
  }
  std::vector<Outcome> made;
  if (!missing.empty()) made = source_.run(missing);
  if (!CancellationScope::is_cancelled()) {
    const std::lock_guard lock(mutex_);
    for (const Outcome& outcome : made) remember(outcome);
    used_runs_ += made.size();
  }
  std::vector<Outcome> outcomes;
  for (std::size_t i = 0; i < batch.size(); ++i) {
    const auto position = std::ranges::find(missing, batch[i]) - missing.begin();
    outcomes.push_back(recalled[i] ? std::move(*recalled[i])
                                   : made.at(static_cast<std::size_t>(position)));
  }
  return outcomes;
}

void RememberedRuns::prefetch(std::span<const Scenario> batch) {
  std::vector<Scenario> missing;
  std::unique_lock lock(mutex_);
  for (const Scenario& scenario : batch) {
    if (std::ranges::count(known_, scenario, &Outcome::scenario) == 0 &&
        std::ranges::count(missing, scenario) == 0)
      missing.push_back(scenario);
  }
  lock.unlock();
  std::vector<Outcome> made = source_.run(missing);
  if (CancellationScope::is_cancelled()) made.clear();
  lock.lock();
  prefetched_ = std::move(made);
}

void RememberedRuns::add(Outcome outcome) {
  const std::lock_guard lock(mutex_);
  remember(std::move(outcome));
}

std::uint64_t RememberedRuns::used_runs() const {
  const std::lock_guard lock(mutex_);
  return used_runs_;
}

std::optional<Outcome> RememberedRuns::recall(const Scenario& scenario) {
  const std::lock_guard lock(mutex_);
  if (const auto known = std::ranges::find(known_, scenario, &Outcome::scenario);
      known != known_.end()) {
    known_.splice(known_.end(), known_, known);
    return *known;
  }
  const auto early = std::ranges::find(prefetched_, scenario, &Outcome::scenario);
  if (early == prefetched_.end()) return std::nullopt;
  remember(std::move(*early));
  prefetched_.erase(early);
  ++used_runs_;
  return known_.back();
}

void RememberedRuns::remember(Outcome outcome) {
  if (known_.size() == capacity_) known_.pop_front();
  known_.push_back(std::move(outcome));
}

}  // namespace lockstep::directed
