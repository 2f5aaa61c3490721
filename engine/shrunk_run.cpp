#include "engine/shrunk_run.hpp"

#include <chrono>

#include "checker/check_result.hpp"
#include "checker/violation.hpp"
#include "core/datagram_log.hpp"
#include "harness/assess/experiments/storm_shrinking.hpp"
#include "harness/contained.hpp"
#include "harness/plug_in.hpp"

namespace lockstep {

namespace {

bool must_stop(const ShrinkOptions& options) {
  return (options.out_of_time && options.out_of_time()) ||
         (options.interrupted != nullptr && *options.interrupted);
}

/// Noise on the network would stay as it is, and explain nothing.
Scenario with_few_messages(const Scenario& found, const ShrinkOptions& options) {
  if (!uses_real_programs(found) && !needs_plug_in(found)) return found;
  Outcome best = watched_run(found, {.property = options.property});
  const Verdict* const first =
      options.property.empty() ? first_violation_of(best) : violation_of(best, options.property);
  if (first == nullptr || !has_datagrams(best.record)) return found;
  const std::string property = first->property;
  const auto time_of_failure = [&]() -> std::optional<Duration> {
    const std::optional<WorldTime> at = violation_of(best, property)->at;
    if (!at || !is_safety_property(property)) return std::nullopt;
    return *at - best.record.cluster.ready_at;
  };
  const auto keep = [&](const Scenario& candidate) {
    if (must_stop(options)) return false;
    Outcome outcome = watched_run(candidate, {.property = property});
    if (violation_of(outcome, property) == nullptr || !outcome.failure.empty()) return false;
    best = std::move(outcome);
    return true;
  };
  assess::shrink_storm({[&]() -> const Outcome& { return best; }, time_of_failure, keep},
                       best.record.grant_timeout, {});
  return best.scenario;
}

}  // namespace

std::optional<ShrunkRun> shrink_run(const Scenario& found, const ShrinkOptions& options) {
  const auto small = shrink(with_few_messages(found, options), options);
  if (!small) return std::nullopt;
  if (must_stop(options)) return ShrunkRun{found, *small, {}};
  return ShrunkRun{found, *small, thresholds_of(small->scenario, small->property)};
}

ShrinkOptions shrinking_within(Duration left) {
  using Clock = std::chrono::steady_clock;
  ShrinkOptions options;
  options.out_of_time = [end = Clock::now() + left] { return Clock::now() >= end; };
  return options;
}

}  // namespace lockstep
