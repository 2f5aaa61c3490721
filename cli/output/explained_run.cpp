#include "cli/output/explained_run.hpp"

#include <utility>

#include "checker/violation.hpp"

namespace lockstep {
namespace {

/// A longer run is not repeated for its trace.
constexpr std::uint64_t max_traced_events = 1'000'000;

void add_trace(Outcome& outcome, const Bounds& bounds) {
  if (!outcome.trace.entries.empty() || outcome.stats.events > max_traced_events) return;
  Outcome traced = timed_run(outcome.scenario, true, bounds).outcome;
  if (traced.digest == outcome.digest) outcome = std::move(traced);
}

}  // namespace

void prepare_diagnosis(Outcome& outcome, const NamedScenario* saved, const Bounds& bounds) {
  if (first_violation_of(outcome) == nullptr) return;
  if (saved == nullptr) saved = known_bug_of(outcome.scenario);
  const bool repeatable = outcome.failure.empty() && outcome.diverged.empty();
  if (repeatable) add_trace(outcome, bounds);
  if (saved != nullptr) outcome.kept_for = saved->about.violates;
  if (!repeatable) return;
  add_counterfactuals(outcome,
                      saved == nullptr ? nullptr : find_named_scenario(saved->name + "-fixed"));
}

TimedOutcome explained_run(const Scenario& scenario, const NamedScenario* saved,
                           const Bounds& bounds) {
  TimedOutcome timed = timed_run(scenario, true, bounds);
  prepare_diagnosis(timed.outcome, saved, bounds);
  return timed;
}

reports::TextOptions text_options(const VerbContext& context, bool verbose) {
  const reports::Detail detail = verbose                  ? reports::Detail::full
                                 : context.terminal.quiet ? reports::Detail::headline
                                                          : reports::Detail::brief;
  return {.colour = context.terminal.colours_on_out(), .detail = detail};
}

std::string path_in(const std::string& directory, const std::string& file) {
  return directory + (directory.ends_with('/') ? "" : "/") + file;
}

}  // namespace lockstep
