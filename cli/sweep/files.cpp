#include "cli/sweep/files.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "checker/damage.hpp"
#include "cli/input/scenario_file.hpp"
#include "cli/output/explained_run.hpp"
#include "cli/sweep/coverage.hpp"
#include "cli/sweep/explained_failure.hpp"
#include "core/resource_alias.hpp"
#include "formats/scenario/toml.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"
#include "harness/analysis/odds.hpp"
#include "harness/assess/experiments/envelope.hpp"
#include "harness/plug_in.hpp"
#include "harness/search/default_faults.hpp"
#include "reports/html/campaign_page.hpp"
#include "reports/report.hpp"
#include "reports/text/text.hpp"

namespace lockstep {
namespace {

constexpr std::size_t most_timelines = 24;
/// A diagnosis repeats the run several times, which is slow for plugins and real programs.
constexpr std::size_t most_isolated_timelines = 2;

bool has_faults(const FinishedSweep& sweep) {
  return sweep.drew_faults || !sweep.options.faults.empty() || !sweep.options.base.faults.empty();
}

/// "1.6%": the upper limit of the failure rate after `runs` runs without a failure.
std::string failure_bound(std::uint64_t runs) {
  const std::string text = percent(odds_of(0, runs));  // "under 1.6%"
  return runs == 0 ? "" : text.substr(text.rfind(' ') + 1);
}

/// How sure the count of a property is. Runs that no fault met say nothing of its absence.
std::string odds_text(const FinishedSweep& sweep, const PropertyCount& count) {
  const SweepResult& result = sweep.result;
  const bool faults = has_faults(sweep);
  if (count.violated == 0) {
    const std::uint64_t tested = faults ? count.holds_with_fault : count.holds;
    if (tested == 0 || count.holds + count.not_tested < result.runs) return "";
    return "failure rate below " + failure_bound(tested) + " (95% confidence)";
  }
  if (count.unknown > count.not_tested) return "";  // each undecided run may be one more
  return fmt::format("{}, {}", percent(odds_of(count.violated, result.runs)),
                     per_million(hazard_of(count), "acquisitions"));
}

/// How its faults were drawn.
std::string drawn(const FinishedSweep& sweep) {
  const DrawOptions& options = sweep.options;
  if (!sweep.drawn.empty()) return "Faults " + sweep.drawn + " on average.";
  if (uses_default_faults(options)) {
    return fmt::format("Each run tests one of these: {}.", tested_faults(options));
  }
  if (options.faults.empty() && options.base.faults.empty()) return "Without faults.";
  if (options.faults.empty()) return "The scenario defines the faults.";
  return fmt::format("Faults: {}, one every {} on average ({} strategy).",
                     fmt::join(options.faults, ", "), to_text(options.fault_every), sweep.strategy);
}

/// Returns nothing if the scenario cannot be run here, for example without its plugin.
std::optional<Scenario> scenario_of_failure(const FailureRow& failure, const std::string& name) {
  Checked<Scenario> scenario = scenario_in(failure.scenario, name);
  if (!scenario) return std::nullopt;
  return std::move(*scenario);
}

/// Adds the diagnosis and the timeline of an example run.
void diagnose_failure(reports::CampaignFailure& failure, const Outcome& outcome,
                      const std::string& name, std::vector<OutputFile>& files) {
  failure.diagnosis = diagnose(outcome);
  failure.timeline = name + ".html";
  files.push_back({failure.timeline, find_report("timeline")->write(outcome)});
}

/// Failures are grouped by their first violation, so no group's example may show the data damage.
/// This adds a run that does.
void add_damaging_run(const FinishedSweep& sweep, reports::CampaignPage& page,
                      std::vector<OutputFile>& files) {
  const std::optional<ChosenRun> chosen = first_damaging_run(sweep.result);
  if (!chosen) return;
  const Scenario* scenario = kept_scenario(sweep.result, chosen->seed);
  if (scenario == nullptr) return;
  const std::string name = "failure.damage";
  reports::CampaignFailure failure{.property = chosen->property,
                                   .promised = promised(count_of(sweep.result, chosen->property)) ||
                                               is_damage(chosen->property, scenario->resource),
                                   .seed = chosen->seed,
                                   .clients = static_cast<std::uint64_t>(scenario->clients),
                                   .faults = scenario->faults.size(),
                                   .scenario = name + ".toml"};
  files.push_back({failure.scenario, write_scenario(*scenario)});
  diagnose_failure(failure, explained_run(*scenario).outcome, name, files);
  page.failures.push_back(std::move(failure));
}

/// What shows more of a failure: when it became inevitable, and how much of its trouble is too
/// much.
std::vector<reports::CampaignFailure::Command> commands_for(const FailureRow& failure,
                                                            const std::string& name) {
  std::vector<reports::CampaignFailure::Command> commands;
  const std::optional<Scenario> scenario = scenario_of_failure(failure, name);
  if (!scenario || failure.property.empty() || needs_plug_in(*scenario)) return commands;
  commands.push_back(
      {fmt::format("lockstep odds {0}.toml -p {1} -o {0}.odds", name, shell_word(failure.property)),
       name + ".odds/odds.html", "find when it became inevitable"});
  const Backend* backend = find_backend(scenario->lock);
  const std::vector<std::string> axes = axes_for(*scenario, std::string(backend->lease));
  if (axes.empty()) return commands;
  commands.push_back(
      {fmt::format("lockstep envelope base.toml --x {1} --y {2} -p {3} -o {0}.envelope", name,
                   axes[0], axes[1], shell_word(failure.property)),
       name + ".envelope/envelope.html", "find the safe range"});
  return commands;
}

/// The scenario of all runs, without a fault.
Scenario base_of(const FinishedSweep& sweep) {
  Scenario base = sweep.options.base;
  base.faults.clear();
  return base;
}

}  // namespace

bool promised(const PropertyCount& count) {
  return count.violated > 0 ? count.broken > 0 : count.claimed;
}

std::string untested(const FinishedSweep& sweep) {
  const SweepResult& result = sweep.result;
  if (sweep.planned == 0)
    return "this shard has no seeds, because there are more shards than seeds";
  if (result.runs == 0) {
    return result.interrupted ? "interrupted before the first run ended"
                              : "no run finished within the time budget";
  }
  if (result.holds == 0) return "no client acquired the lock, so nothing was tested";
  if (!tested_safety(result) && result.given_up + result.failures == 0) {
    return "no run tested a safety property";
  }
  const bool missed = has_faults(sweep) && result.overlapping_runs == 0;
  return missed ? "no fault occurred while the lock was held" : "";
}

Odds hazard_of(const PropertyCount& count) {
  return odds_of(count.violated, count.tried);
}

reports::SweepSummary summary_of(const FinishedSweep& sweep) {
  const Scenario& base = sweep.options.base;
  const SweepResult& result = sweep.result;
  reports::SweepSummary summary;
  summary.subject = reports::subject_of(base);
  summary.what =
      uses_default_faults(sweep.options)
          ? summary.subject + " with the default faults"
          : fmt::format("{}, {} workload, {}, {} resource", summary.subject, base.workload,
                        counted(static_cast<std::uint64_t>(base.clients), "client"),
                        alias_of(base.resource));
  summary.required = sweep.required;
  summary.tried = tested_faults(sweep.options);
  summary.untried = untried_faults(sweep.options);
  summary.failure_bound = failure_bound(has_faults(sweep) ? result.overlapping_runs : result.runs);
  if (sweep.shard.count > 1) {
    summary.what += fmt::format(", shard {} of {}", sweep.shard.index + 1, sweep.shard.count);
  }
  summary.first_seed = result.lowest_seed;
  summary.last_seed = result.highest_seed;
  summary.runs = result.runs;
  summary.earlier = sweep.earlier;
  summary.failures = result.failures;
  summary.given_up = result.given_up;
  summary.diverged = result.diverged;
  const auto one = [](const std::optional<std::uint64_t>& seed, const std::string& text) {
    return seed ? fmt::format("seed {}: {}", *seed, text) : std::string();
  };
  summary.first_failure = one(result.first_failure_seed, result.first_failure);
  summary.first_given_up = one(result.first_given_up_seed, result.first_given_up);
  summary.first_divergence = one(result.first_diverged_seed, result.first_divergence);
  summary.program_errors = result.program_errors;
  summary.first_program_error = one(result.first_program_error_seed, result.first_program_error);
  summary.uncontended = result.runs > 0 && result.uncontended_runs == result.runs;
  summary.overlapping_runs = result.overlapping_runs;
  summary.with_faults = has_faults(sweep);
  summary.untested = untested(sweep);
  if (summary.untested.empty()) summary.gaps = coverage_gaps(sweep);
  summary.interrupted = result.interrupted;
  summary.simulated = result.simulated;
  summary.wall = sweep.wall;
  for (const auto& [name, count] : result.properties) {
    const bool is_of_data = is_damage(name, base.resource);
    summary.properties.push_back(
        {name, is_of_data || promised(count), count.holds, count.unknown, count.violated,
         count.first_broken_seed ? count.first_broken_seed : count.first_seed,
         odds_text(sweep, count), count.not_tested, count.why_not_tested,
         is_of_data ? count.unknown - count.not_tested : count.open});
  }
  for (const std::string& name : sweep.required) {
    const auto& rows = summary.properties;
    if (std::ranges::find(rows, name, &reports::SweepProperty::property) != rows.end()) continue;
    summary.properties.push_back({.property = name,
                                  .unknown = result.runs,
                                  .not_tested = result.runs,
                                  .why_not_tested = reports::not_applicable_text(name)});
  }
  return summary;
}

void add_program_errors(JsonWriter& json, const SweepResult& result) {
  json.field("program_errors", result.program_errors);
  if (!result.first_program_error_seed) return;
  json.field("first_program_error_seed", *result.first_program_error_seed);
  json.field("first_program_error", result.first_program_error);
}

std::vector<OutputFile> campaign_files(const FinishedSweep& sweep) {
  std::vector<OutputFile> files;
  reports::CampaignPage page{summary_of(sweep), drawn(sweep), {}};
  std::size_t number = 0;
  for (const FailureRow& failure : sweep.failures) {
    const std::string name = fmt::format("failure.{}", ++number);
    reports::CampaignFailure told{
        .property = failure.property,
        .error = failure.property.empty() ? failure.pattern : "",
        .promised = failure.promised || is_damage(failure.property, sweep.options.base.resource),
        .runs = failure.runs,
        .seed = failure.seed,
        .clients = static_cast<std::uint64_t>(std::max<std::int64_t>(failure.clients, 0)),
        .faults = static_cast<std::uint64_t>(failure.faults),
        .scenario = name + ".toml",
        .commands = commands_for(failure, name)};
    files.push_back({told.scenario, failure.scenario});
    const auto scenario =
        number <= most_timelines ? scenario_of_failure(failure, told.scenario) : std::nullopt;
    const bool may_isolate = number <= most_isolated_timelines && !failure.property.empty();
    if (scenario && (may_isolate || !needs_plug_in(*scenario))) {
      diagnose_failure(told, explained_run(*scenario).outcome, name, files);
    }
    page.failures.push_back(std::move(told));
  }
  add_damaging_run(sweep, page, files);
  if (number > 0) files.push_back({"base.toml", write_scenario(base_of(sweep))});
  files.push_back({"index.html", reports::campaign_page(page)});
  return files;
}

}  // namespace lockstep
