#include "harness/directed/fresh_runs.hpp"

#include <optional>

#include "core/cancellation.hpp"

namespace lockstep::directed {

std::vector<Outcome> FreshRuns::run(std::span<const Scenario> batch) {
  std::vector<Outcome> outcomes(batch.size());
  const auto run_at = [&](std::size_t i) {
    if (!CancellationScope::is_cancelled()) outcomes[i] = simulate_(batch[i]);
  };
  if (pool_ == nullptr || batch.size() < 2) {
    for (std::size_t i = 0; i < batch.size(); ++i) run_at(i);
    return outcomes;
  }
  const std::function<bool()> should_stop = CancellationScope::of_this_thread();
  pool_->for_each(batch.size(), [&](std::size_t i) {
    std::optional<CancellationScope> scope;
    if (should_stop) scope.emplace(should_stop);
    run_at(i);
  });
  return outcomes;
}

/// Runs differ in length, so with only one for each thread, most threads would wait for the last.
std::size_t FreshRuns::batch_size() const {
  constexpr std::size_t runs_per_thread = 2;
  return pool_ == nullptr || pool_->size() == 1 ? 1 : runs_per_thread * pool_->size();
}

}  // namespace lockstep::directed
