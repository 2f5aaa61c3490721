#include "cli/assess/test_coverage.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "cli/assess/dry_run.hpp"
#include "cli/input/scenario_source.hpp"
#include "core/point.hpp"
#include "harness/run.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "reports/diagnosis/requested_lease.hpp"

namespace lockstep {
namespace {

/// Why a result without findings is not a PASS, and what to do about it.
struct MissingEvidence {
  std::string reason{};
  std::string remedy{};
};

std::vector<std::string> summaries_of(const std::vector<assess::Condition>& conditions) {
  std::vector<std::string> summaries;
  summaries.reserve(conditions.size());
  for (const assess::Condition& condition : conditions) summaries.emplace_back(condition.summary);
  return summaries;
}

MissingEvidence without_any_result(const assess::Findings& findings, bool is_program) {
  if (!findings.obstacle.empty()) {
    return {"no run could be checked", "Fix this problem: " + findings.obstacle};
  }
  if (!findings.excused_error.empty()) {
    return {"the program failed before it held a lock",
            "Fix this error: " + findings.excused_error};
  }
  return {"no client held a lock",
          is_program ? R"(Print {"holds": "job"} after the program acquires the lock, and )"
                       R"({"releases": "job"} before it releases it. If it starts slowly, )"
                       "add --duration 2m."
                     : "Check that acquire() can succeed with these settings."};
}

std::string more_time(const TestJob& job, Duration estimate) {
  // An estimate from the first runs is rough, and shrinking needs a part of the budget.
  const std::int64_t seconds = estimate * 2 / 10s * 10 + 10;
  if (!job.budget)
    return fmt::format("Give it more time: add --budget {}s, or split it with --shard.", seconds);
  const std::string needed =
      estimate > *job.budget ? fmt::format(", or raise it to {}s", seconds) : "";
  return fmt::format("Give it more time: remove --budget{}. --shard can split the work.", needed);
}

/// The first word of --faults that selects nothing that was tested.
MissingEvidence without_selected_fault(const assess::Findings& findings, const TestJob& job) {
  for (const std::string& fault : job.request.scenario.faults) {
    const assess::FaultSelection selection = selection_of(fault);
    const auto is_selected = [&](const assess::Condition& one) { return selection.has(one); };
    if (std::ranges::any_of(findings.tested, is_selected)) continue;
    ScenarioRequest sweep = job.request.scenario;
    sweep.faults = {fault};
    return {
        fmt::format("the plan for this target has no trial for {}", fault),
        "Remove it from --faults, or inject it at random: lockstep sweep" + words_of(sweep, false)};
  }
  return {};
}

MissingEvidence missing_evidence(const assess::Findings& findings,
                                 const std::vector<std::string>& missed, const TestJob& job,
                                 bool is_program, const SearchEnd& end) {
  if (findings.has_bug()) return {};
  if (!findings.divergence.empty()) {
    return {"two runs with the same seed differed",
            "Remove the source of nondeterminism. The difference: " + findings.divergence};
  }
  if (job.has_only_saved_runs && !findings.was_stopped) {
    const bool is_checked = findings.obstacle.empty() || !findings.list.empty();
    return is_checked ? MissingEvidence() : without_any_result(findings, is_program);
  }
  if (findings.tested.empty() && (!findings.was_stopped || !findings.obstacle.empty())) {
    return without_any_result(findings, is_program);
  }
  const auto open = std::ranges::find_if(
      findings.points, [](const auto& point) { return point.second.made < point.second.planned; });
  const bool is_complete = findings.has_all_rounds && missed.empty() &&
                           open == findings.points.end() && findings.missing_runs == 0;
  if (findings.was_stopped && (!is_complete || job.has_only_saved_runs)) {
    if (end.was_interrupted)
      return {"the test was interrupted before all faults were tested", "Let it finish."};
    return {findings.runs == 0 ? "the time budget ended during the first run"
                               : "the time budget ended before all faults were tested",
            more_time(job, end.estimate)};
  }
  if (!findings.saw_contention) {
    return {"no two clients used the same lock",
            "Use at least two clients, and give all of them the same lock name."};
  }
  if (is_complete && !job.selection.is_all && job.shard.count == 1)
    return without_selected_fault(findings, job);
  const bool needs_points =
      is_program && job.shard.count == 1 && server_groups_of(job.options.base).empty();
  if (is_complete && needs_points && findings.points.empty()) {
    return {"no fault was tried at any point of the programs",
            "Let them send requests to a service, or print `holds` lines, or add --duration."};
  }
  if (is_complete) return {};
  if (!findings.obstacle.empty()) {
    return {missed.empty() ? "some runs could not be checked"
                           : "no run could be checked under " + missed.front(),
            "Fix this problem: " + findings.obstacle};
  }
  if (open != findings.points.end()) {
    return {"a planned fault was never injected",
            fmt::format("Make the program reach this point more often, or add --duration: {}.",
                        open->first.substr(point_prefix.size()))};
  }
  if (!missed.empty() && !is_program) return {};  // The settings may leave a fault no moment.
  return {missed.empty() ? "some runs checked no property" : "no run tested " + missed.front(),
          "Let the clients keep working for longer, or add --duration."};
}

}  // namespace

reports::TestReport coverage_report(const assess::Plan& plan, const assess::Findings& findings,
                                    const TestJob& job, const SearchEnd& end) {
  const assess::LockType type = plan.type();
  std::vector<assess::Condition> untested = findings.planned;
  std::erase_if(untested, [&](const assess::Condition& one) { return findings.has_tested(one); });
  std::vector<std::string> missed = summaries_of(untested);
  const bool was_interrupted = end.was_interrupted;
  MissingEvidence missing = missing_evidence(findings, missed, job, type.is_program, end);
  if (!missing.reason.empty() && reports::uses_real_programs(job.options.base) &&
      !was_interrupted && job.selection.is_all) {
    if (!missing.remedy.ends_with('.')) missing.remedy += '.';
    missing.remedy += " To see what the programs do, add --dry-run.";
  }
  if (!omissions_of(job.options.base).empty())
    missed.emplace_back("what --dry-run lists as not used");
  if (job.has_only_saved_runs) {
    missed = {"anything but the saved run"};
  } else {
    if (!job.selection.is_all) missed.emplace_back("the faults that --faults leaves out");
    if (job.request.runs == 1 && !type.is_program)
      missed.emplace_back("rare timings and pairs of faults (this was a quick test)");
    std::ranges::move(plan.left_out(), std::back_inserter(missed));
  }
  reports::TestReport report{.subject = deployment::without_secrets(job.target),
                             .unknown = std::move(missing.reason),
                             .remedy = std::move(missing.remedy),
                             .tested = summaries_of(findings.tested),
                             .not_tested = std::move(missed),
                             .warnings = job.warnings,
                             .seed = job.options.base.seed,
                             .runs = findings.runs,
                             .was_cut_short = findings.was_stopped,
                             .inferred = plan.inferred(),
                             .shard = job.shard.index + 1,
                             .shards = job.shard.count,
                             .command = job.command,
                             .plan = plan.digest(),
                             .was_interrupted = was_interrupted,
                             .has_only_saved_runs = job.has_only_saved_runs};
  for (const auto& [point, coverage] : findings.points) {
    report.points[point.substr(point_prefix.size())] = coverage;
  }
  for (const assess::Condition& condition : findings.tested) {
    if (condition.id != FaultId::contention) report.faults.emplace(condition.summary);
  }
  if (type.lease_is_known) report.lease = type.lease;
  if (findings.tested.empty() || findings.has_bug()) return report;
  if (!findings.excused_error.empty()) {
    report.warnings.push_back("the program exited with an error under " + findings.excused_error);
  }
  if (!findings.obstacle.empty() && report.unknown.empty()) {
    report.warnings.push_back("some runs could not be checked: " + findings.obstacle);
  }
  return report;
}

}  // namespace lockstep
