#include "engine/sweep/sweep_report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checker/damage.hpp"
#include "checker/property.hpp"
#include "engine/sweep/sweep_coverage.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "findings/run_facts.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

bool has_faults(const FinishedSweep& sweep) {
  return !sweep.options.faults.empty() || !sweep.options.base.faults.empty();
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

/// Why the runs say nothing about the lock unless they violated something; empty if they do.
std::string why_untested(const FinishedSweep& sweep) {
  const SweepResult& result = sweep.result;
  if (sweep.planned == 0)
    return "this shard has no seeds, because there are more shards than seeds";
  if (result.runs == 0) return "no run finished within the time budget";
  if (result.holds == 0) return "no client acquired the lock, so nothing was tested";
  if (!tested_safety(result) && result.given_up + result.failures == 0) {
    return "no run tested a safety property";
  }
  const bool missed = has_faults(sweep) && result.overlapping_runs == 0;
  return missed ? "no fault occurred while the lock was held" : "";
}

/// "86%". A share is never rounded to 0% or 100%.
std::string share_text(std::uint64_t part, std::uint64_t whole) {
  const std::uint64_t percent = (200 * part + whole) / (2 * whole);
  if (percent == 0) return "<1%";
  return percent == 100 && part < whole ? ">99%" : fmt::format("{}%", percent);
}

std::string violating_runs(const PropertyCount& count, std::uint64_t runs) {
  const std::string text = fmt::format("{} of {}", grouped(count.violated), counted(runs, "run"));
  const std::uint64_t inconclusive = count.unknown - count.not_tested;
  // Each inconclusive run may be one more violation, so a rate would be too low.
  return inconclusive > 0 ? fmt::format("{} ({} inconclusive)", text, grouped(inconclusive))
                          : fmt::format("{} ({})", text, share_text(count.violated, runs));
}

CheckRow check_of(const std::string& name, const PropertyCount& count, const FinishedSweep& sweep) {
  const bool is_of_data = is_damage(name, sweep.options.base.resource);
  CheckRow row{name, CheckResult::unknown,
               is_required(name, is_of_data || promised(count), sweep.required)};
  const std::uint64_t inconclusive = count.unknown - count.not_tested;
  if (count.violated > 0) {
    row.result = CheckResult::fail;
    row.text = fmt::format("{}, first at seed {}", violating_runs(count, sweep.result.runs),
                           count.first_broken_seed.value_or(*count.first_seed));
  } else if (count.holds + inconclusive == 0) {
    row.result = CheckResult::not_tested;
    row.text = count.why_not_tested.empty() ? "not tested in any run" : count.why_not_tested;
  } else {
    if (inconclusive == 0 && why_untested(sweep).empty())
      row.result = only_measures(name, count.claimed) ? CheckResult::metric : CheckResult::pass;
    // A guarantee may depend on the run, and only the runs that have it need a result.
    if (inconclusive > 0 && sweep.required.empty()) row.is_required = is_of_data || count.open > 0;
    row.text = fmt::format("passed in {} of {}", grouped(count.holds),
                           counted(count.holds + count.unknown, "run"));
    if (inconclusive > 0) row.text += fmt::format("; {} inconclusive", grouped(inconclusive));
    if (count.not_tested > 0) row.text += "; not tested in " + grouped(count.not_tested);
  }
  const bool has_odds = row.result == CheckResult::pass || row.result == CheckResult::fail;
  if (const std::string odds = odds_text(sweep, count); has_odds && !odds.empty())
    row.text += "; " + odds;
  if (row.result == CheckResult::metric) row.text = "measured in each run, and not summed up";
  if (row.result == CheckResult::fail && !row.is_required)
    row.text += excuse_suffix(sweep.required);
  return row;
}

std::string runs_with(std::uint64_t count, std::string_view what,
                      const std::optional<std::uint64_t>& seed, const std::string& first) {
  return fmt::format("{} {}; seed {}: {}", counted(count, "run"), what, seed.value_or(0), first);
}

/// What keeps the sweep as a whole from a result. Its checks are then inconclusive too.
std::vector<Gap> obstacles_of(const FinishedSweep& sweep, bool has_crash_as_bug) {
  const SweepResult& result = sweep.result;
  std::vector<Gap> gaps;
  if (result.interrupted)
    gaps.push_back({GapKind::interrupted, "interrupted after " + counted(result.runs, "run")});
  if (result.failures > 0 && !has_crash_as_bug) {
    gaps.push_back(
        {GapKind::internal_error, runs_with(result.failures, "ended with an error",
                                            result.first_failure_seed, result.first_failure)});
  }
  if (result.diverged > 0) {
    gaps.push_back(
        {GapKind::not_repeatable, runs_with(result.diverged, "diverged", result.first_diverged_seed,
                                            result.first_divergence)});
  }
  if (result.given_up > 0) {
    gaps.push_back(
        {GapKind::unchecked_runs,
         runs_with(result.given_up, "gave up", result.first_given_up_seed, result.first_given_up)});
  }
  if (sweep.missing > 0)
    gaps.push_back({GapKind::missing_shard, "the campaign lacks " + counted(sweep.missing, "run")});
  if (const std::string why = why_untested(sweep); !why.empty() && gaps.empty())
    gaps.push_back({GapKind::no_hold, why});
  return gaps;
}

/// Says how often the worst damage occurred, and how often the most frequent other violation.
std::string rate_text(const FinishedSweep& sweep, const std::vector<CheckRow>& checks) {
  const SweepResult& result = sweep.result;
  std::vector<std::string> failed;
  for (const CheckRow& row : checks) {
    if (row.result == CheckResult::fail) failed.push_back(row.property);
  }
  std::vector<std::string> parts;
  const auto add = [&](const std::string& name) {
    parts.push_back(violation_label(name) + " in " +
                    violating_runs(count_of(result, name), result.runs));
  };
  if (const std::string damage = worst_harm(failed); !damage.empty()) add(damage);
  std::erase_if(failed, [](const std::string& name) { return !worst_harm({name}).empty(); });
  const auto violated = [&](const std::string& name) { return count_of(result, name).violated; };
  if (!failed.empty()) add(*std::ranges::max_element(failed, {}, violated));
  if (result.failures > 0) parts.push_back("an error ended " + counted(result.failures, "run"));
  return fmt::to_string(fmt::join(parts, "; "));
}

std::string confidence_text(const FinishedSweep& sweep) {
  const SweepResult& result = sweep.result;
  const std::uint64_t tested = has_faults(sweep) ? result.overlapping_runs : result.runs;
  std::string text =
      fmt::format("The failure rate is below {} per run (95% confidence). This is not a proof.",
                  failure_bound(tested));
  if (tested == result.runs) return text;
  return text + fmt::format(" In {}, no fault occurred while the lock was held.",
                            counted(result.runs - tested, "run"));
}

std::vector<Fact> details_of(const FinishedSweep& sweep) {
  const Scenario& base = sweep.options.base;
  const SweepResult& result = sweep.result;
  std::string runs =
      fmt::format("{}, {} s simulated", grouped(result.runs), to_text(WorldTime(result.simulated)));
  if (sweep.wall >= 1ms) {
    const auto milliseconds = static_cast<std::uint64_t>(sweep.wall / 1ms);
    runs +=
        fmt::format(", {} runs/s", grouped((result.runs - sweep.earlier) * 1000 / milliseconds));
    if (sweep.earlier > 0) runs += fmt::format("; {} ran earlier", grouped(sweep.earlier));
  }
  return {{"Scenario",
           fmt::format("{} workload, {}, {} resource, {} strategy", base.workload,
                       counted(static_cast<std::uint64_t>(base.clients), "client"),
                       name_of(base.resource), sweep.strategy),
           Fact::Kind::detail},
          {"Runs", runs, Fact::Kind::detail},
          {"Digest", fmt::format("{:016x}", result.digest), Fact::Kind::detail}};
}

std::vector<std::string> warnings_of(const SweepResult& result) {
  std::vector<std::string> warnings;
  if (result.program_errors > 0) {
    warnings.push_back(runs_with(result.program_errors,
                                 "had a program that failed and was restarted",
                                 result.first_program_error_seed, result.first_program_error));
  }
  if (result.runs > 0 && result.uncontended_runs == result.runs)
    warnings.emplace_back(uncontended_warning);
  return warnings;
}

std::string seeds_of(const SweepResult& result) {
  if (result.runs == 0) return "";
  return result.runs == 1 ? fmt::format("seed {}", result.lowest_seed)
                          : fmt::format("seeds {}-{}", result.lowest_seed, result.highest_seed);
}

}  // namespace

bool promised(const PropertyCount& count) {
  return count.violated > 0 ? count.broken > 0 : count.claimed;
}

Odds hazard_of(const PropertyCount& count) {
  return odds_of(count.violated, count.tried);
}

std::vector<CheckRow> checks_of(const FinishedSweep& sweep) {
  std::vector<CheckRow> rows;
  for (const auto& [name, count] : sweep.result.properties)
    rows.push_back(check_of(name, count, sweep));
  add_missing_checks(rows, sweep.required);
  return rows;
}

TestReport report_of_sweep(const FinishedSweep& sweep, std::vector<Finding> findings) {
  const bool has_crash_as_bug =
      std::ranges::any_of(findings, [](const Finding& one) { return !one.run.failure.empty(); });
  TestReport report{.subject = subject_of(sweep.options.base),
                    .findings = std::move(findings),
                    .gaps = obstacles_of(sweep, has_crash_as_bug),
                    .warnings = warnings_of(sweep.result),
                    .seed = sweep.options.base.seed,
                    .runs = sweep.result.runs,
                    .wall = sweep.wall,
                    .shard = sweep.shard.index + 1,
                    .shards = sweep.shard.count,
                    .was_interrupted = sweep.result.interrupted,
                    .can_accept_risks = false,
                    .verb = "sweep",
                    .required = sweep.required,
                    .checks = checks_of(sweep),
                    .seeds = seeds_of(sweep.result)};
  const bool has_failed = std::ranges::any_of(report.findings, is_open);
  if (report.gaps.empty()) {
    report.tested = {tested_faults(sweep.options)};
    std::vector<std::string> untested = coverage_gaps(sweep);
    if (std::string others = untried_faults(sweep.options); !others.empty())
      untested.insert(untested.begin(), std::move(others));
    for (std::string& part : untested)
      report.gaps.push_back({GapKind::not_tested, std::move(part)});
    std::ranges::move(gaps_of_checks(report.checks, sweep.required),
                      std::back_inserter(report.gaps));
  }
  if (has_failed) {
    report.facts.push_back({"Rate", rate_text(sweep, report.checks)});
  } else if (std::string excused = excused_violations(report.checks, sweep.required);
             !excused.empty()) {
    report.warnings.push_back(std::move(excused));
  }
  if (status_of(report) == TestStatus::pass)
    report.facts = {{"Confidence", confidence_text(sweep)}, {"Next", next_steps(sweep)}};
  std::ranges::move(details_of(sweep), std::back_inserter(report.facts));
  return report;
}

}  // namespace lockstep
