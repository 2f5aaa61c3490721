#include "cli/sweep/explained_failure.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "cli/input/required.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/support/interrupt.hpp"
#include "findings/diagnosis/severity.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

void shrink_failure(ExplainedFailure& failure, const Scenario& found, ShrinkOptions options,
                    Terminal& terminal) {
  const bool shows_progress = terminal.err_is_terminal && !terminal.quiet;
  if (shows_progress) {
    terminal.err << fmt::format("shrinking seed {} (Ctrl-C or --no-shrink skips this)", found.seed)
                 << std::flush;
  }
  InterruptScope interrupt;
  options.out_of_time = [&interrupt, over_budget = options.out_of_time] {
    return interrupt.flag().load() || (over_budget && over_budget());
  };
  failure.shrunk = shrink_run(found, options);
  failure.interrupted = interrupt.flag().load();
  if (shows_progress) terminal.err << "\r\x1b[K" << std::flush;
}

}  // namespace

std::optional<ChosenRun> first_damaging_run(const SweepResult& result) {
  std::vector<std::string> violated;
  for (const auto& [name, count] : result.properties) {
    if (count.first_seed) violated.push_back(name);
  }
  const std::string damage = worst_harm(violated);
  const std::optional<std::uint64_t> seed = count_of(result, damage).first_seed;
  if (!seed) return std::nullopt;
  return ChosenRun{*seed, damage};
}

std::optional<ChosenRun> run_to_explain(const FinishedSweep& sweep) {
  std::optional<ChosenRun> chosen;
  for (const std::string& property : sweep.required) {
    const std::optional<std::uint64_t> seed = count_of(sweep.result, property).first_seed;
    if (seed && (!chosen || *seed < chosen->seed)) chosen = ChosenRun{*seed, property};
  }
  if (chosen) return chosen;
  const std::optional<std::uint64_t> broken = violating_seed(sweep.result, false);
  if (broken && sweep.required.empty()) return ChosenRun{*broken};
  chosen = first_damaging_run(sweep.result);
  if (const auto any = seed_to_keep(sweep.result); any && !chosen) return ChosenRun{*any};
  return chosen;
}

std::optional<ExplainedFailure> explain_failure(const SweepRequest& request, const SweepJob& job,
                                                const FinishedSweep& sweep, Terminal& terminal) {
  const std::optional<ChosenRun> chosen = run_to_explain(sweep);
  if (!chosen) return std::nullopt;
  const Scenario& found = *kept_scenario(sweep.result, chosen->seed);
  ExplainedFailure failure{chosen->seed};
  const bool saves = !request.output.empty();
  if (saves && request.shrink) {
    ShrinkOptions options =
        job.budget ? shrinking_within(*job.budget - sweep.wall) : ShrinkOptions();
    options.property = chosen->property;
    shrink_failure(failure, found, options, terminal);
  }
  // The cause must be that of the Reproduce command: `explain` with -o, and `run` without it.
  if (saves) {
    failure.timed = failure.shrunk ? explained_run(failure.shrunk->small.scenario)
                                   : explained_run(found, nullptr, job.bounds);
  } else {
    failure.timed = explained_run(found, find_named_scenario(request.scenario.lock), job.bounds);
    focus_on_required(failure.timed.outcome, sweep.required);
  }
  const std::optional<ChosenRun> damaging = first_damaging_run(sweep.result);
  if (damaging && worst_harm(violated_by(failure.timed.outcome)).empty()) {
    failure.damaging_seed = damaging->seed;
  }
  return failure;
}

std::string describe_explained_run(const ExplainedFailure& failure) {
  const std::string damage =
      failure.damaging_seed
          ? fmt::format(" It damages no data, but the run of seed {} does.", *failure.damaging_seed)
          : "";
  if (!failure.shrunk)
    return fmt::format("This is the failure at seed {}.{}", failure.seed, damage);
  const Shrunk& small = failure.shrunk->small;
  std::string text =
      fmt::format("{} case: {} and {} (from seed {}).", small.minimal ? "Minimal" : "Reduced",
                  counted(static_cast<std::uint64_t>(small.scenario.clients), "client"),
                  counted(small.scenario.faults.size(), "fault"), failure.seed);
  const std::vector<Threshold>& thresholds = failure.shrunk->thresholds;
  const auto limit = std::ranges::find(thresholds, small.property, &Threshold::property);
  if (limit != thresholds.end())
    text += fmt::format(" That case does not fail if {}.", limit->text);
  return text + damage;
}

}  // namespace lockstep
