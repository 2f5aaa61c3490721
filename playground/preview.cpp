#include "playground/preview.hpp"

#include <algorithm>

#include "findings/diagnosis/diagnosis.hpp"
#include "harness/run.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::playground {
namespace {

/// In a browser an event takes 2 µs, or 5 µs with Lua scripts (tests/browser/drag_latency.js).
constexpr std::uint64_t cheap_events = 1500;
/// A preview covers about this many events or more, because a drag can delay the failure.
constexpr std::uint64_t min_preview_events = 500;

}  // namespace

Outcome run_in_full(const Scenario& scenario) {
  constexpr std::uint64_t max_traced_events = 100'000;
  Outcome outcome = run(scenario, {.trace = true, .event_limit = max_traced_events});
  if (!outcome.gave_up.empty()) outcome = run(scenario);
  return outcome;
}

std::optional<WorldTime> preview_horizon(const Outcome& full) {
  if (full.stats.events <= cheap_events) return std::nullopt;
  Duration shown{};
  for (const reports::Moment& moment : reports::scene_of(full).moments) {
    shown = std::max(shown, moment.from.time_since_epoch());
  }
  const auto parts = static_cast<std::int64_t>(full.stats.events / min_preview_events);
  const bool violated = std::ranges::count(full.verdicts, Status::violated, &Verdict::status) > 0;
  // The number of lost updates grows with the run, so only the explained property is compared.
  const auto explained = [](const Outcome& outcome) {
    return diagnose(outcome).value_or(Diagnosis()).property;
  };
  const std::string property = explained(full);
  for (Duration length = std::max(shown + shown / 16 + 1ms, full.scenario.duration / (parts + 1));
       length < full.scenario.duration; length += length / 2) {
    const WorldTime horizon(length);
    if (!violated || explained(run(full.scenario, {.horizon = horizon})) == property) {
      return horizon;
    }
  }
  return std::nullopt;
}

std::uint64_t preview_event_limit(const Outcome& full) {
  return std::max(full.stats.events + full.stats.events / 2, 3 * cheap_events);
}

WorldTime extend_horizon(WorldTime horizon, const DragHandle& handle, WorldTime end) {
  return handle.to <= horizon && end > handle.to ? horizon + (end - handle.to) : horizon;
}

}  // namespace lockstep::playground
