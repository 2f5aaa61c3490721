#include "playground/glance.hpp"

#include <algorithm>

#include "harness/run.hpp"
#include "reports/html/picture/moments.hpp"
#include "reports/text/summary.hpp"

namespace lockstep::playground {
namespace {

/// An event takes 2 µs in a browser, and 5 where each try runs a script (tests/browser/pulls.js).
constexpr std::uint64_t cheap_events = 1500;
constexpr std::uint64_t least_glanced = 500;  // what a pull brings about may come later than before

}  // namespace

Outcome run_at_rest(const Scenario& scenario) {
  constexpr std::uint64_t most_traced = 100'000;
  Outcome outcome = run(scenario, {.trace = true, .event_limit = most_traced});
  if (!outcome.gave_up.empty()) outcome = run(scenario);
  return outcome;
}

std::optional<WorldTime> horizon_of(const Outcome& whole) {
  if (whole.stats.events <= cheap_events) return std::nullopt;
  Duration shown{};
  for (const reports::Moment& moment : reports::scene_of(whole).moments) {
    shown = std::max(shown, moment.from.time_since_epoch());
  }
  const auto parts = static_cast<std::int64_t>(whole.stats.events / least_glanced);
  const bool violated = std::ranges::count(whole.verdicts, Status::violated, &Verdict::status) > 0;
  const std::string title = reports::upshot(whole).title;
  for (Duration far = std::max(shown + shown / 16 + 1ms, whole.scenario.duration / (parts + 1));
       far < whole.scenario.duration; far += far / 2) {
    const WorldTime horizon(far);
    if (!violated || reports::upshot(run(whole.scenario, {.horizon = horizon})).title == title) {
      return horizon;
    }
  }
  return std::nullopt;
}

std::uint64_t most_events_after(const Outcome& whole) {
  return std::max(whole.stats.events + whole.stats.events / 2, 3 * cheap_events);
}

WorldTime moved_along(WorldTime horizon, const DragHandle& grip, WorldTime end) {
  return grip.to <= horizon && end > grip.to ? horizon + (end - grip.to) : horizon;
}

}  // namespace lockstep::playground
