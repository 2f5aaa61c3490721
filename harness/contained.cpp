#include "harness/contained.hpp"

#include <optional>
#include <string>

#include "backends/backend.hpp"
#include "harness/isolation/child_process.hpp"
#include "harness/isolation/divergence.hpp"
#include "harness/plug_in.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

/// Of a plugin's runs, one in so many is repeated in a new process.
constexpr std::uint64_t new_process_one_in = 128;

std::optional<ChildProcess>& process_of_thread() {
  thread_local std::optional<ChildProcess> process;
  return process;
}

Outcome run_in_new_process(const ChildRequest& request, const Bounds& bounds) {
  std::optional<ChildProcess>& process = process_of_thread();
  Outcome outcome = process.emplace(bounds).run(request);
  // A child has locks, those of a plug-in's own statics among them, as another thread had them when
  // it was made, and may wait for that thread for ever. It is rare, and does not happen twice.
  if (process->was_out_of_time()) outcome = process.emplace(bounds).run(request);
  outcome.scenario = request.scenario;
  return outcome;
}

/// Earlier runs may be to blame for a crash or an exceeded bound, so only a new process reports it.
Outcome contained_run(ChildRequest request, const Bounds& bounds) {
  std::optional<ChildProcess>& process = process_of_thread();
  if (!process || !process->can_go_on(bounds) || uses_real_programs(request.scenario))
    return run_in_new_process(request, bounds);
  Outcome outcome = process->run(request);
  if (!process->can_go_on(bounds)) return run_in_new_process(request, bounds);
  if (outcome.digest % new_process_one_in != 0) {
    outcome.scenario = std::move(request.scenario);
    return outcome;
  }
  Outcome checked = run_in_new_process(request, bounds);
  if (checked.diverged.empty() && checked.stats.events > 0 && checked.digest != outcome.digest) {
    checked.diverged =
        "the same scenario ran differently after other runs, so this lock, workload or fault "
        "keeps state between runs";
  }
  return checked;
}

RunOptions within_bounds(RunOptions options, const Bounds& bounds) {
  if (bounds.events != 0) options.event_limit = bounds.events;
  return options;
}

/// Real programs may do what isn't covered, and then runs of one seed differ.
Outcome run_twice(const Scenario& scenario, const RunOptions& options) {
  Outcome outcome = run(scenario, options);
  if (outcome.gave_up.empty() && outcome.failure.empty() && !options.reseed) {
    check_programs_repeat(outcome, options.event_limit);
  }
  return outcome;
}

bool has_guests(const Scenario& scenario) {
  return find_backend(scenario.lock)->guests != nullptr;
}

/// Of the seeds of a sweep of real programs, one in so many is run twice.
constexpr std::uint64_t run_twice_one_in = 16;

}  // namespace

Outcome run_by_origin(const Scenario& scenario, const Bounds& bounds, const RunOptions& options) {
  if (needs_plug_in(scenario)) return contained_run({scenario, options}, bounds);
  if (has_guests(scenario) && scenario.seed % run_twice_one_in == 1) {
    return run_twice(scenario, within_bounds(options, bounds));
  }
  return run(scenario, within_bounds(options, bounds));
}

Outcome watched_run(const Scenario& scenario, const RunOptions& asked, const Bounds& bounds) {
  RunOptions options = within_bounds(asked, bounds);
  const bool is_shrinking = !options.property.empty();
  if (has_guests(scenario) && !is_shrinking) return run_twice(scenario, options);
  if (!needs_plug_in(scenario)) return run(scenario, options);
  if (is_shrinking && !has_guests(scenario)) return contained_run({scenario, options}, bounds);
  Outcome probe = run_in_new_process({scenario, options}, bounds);
  if (probe.stats.events == 0) return probe;  // it did not live to the end, and would not here
  if (options.event_limit == 0) options.event_limit = default_events;
  Outcome outcome = run(scenario, options);
  outcome.diverged = std::move(probe.diverged);
  if (outcome.diverged.empty() && outcome.digest != probe.digest) {
    outcome.diverged = "the same scenario ran differently in another process";
  }
  return outcome;
}

}  // namespace lockstep
