#include "cli/assess/test_coverage.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "cli/assess/dry_run.hpp"
#include "cli/grammar/command.hpp"
#include "cli/input/scenario_source.hpp"
#include "core/point.hpp"
#include "harness/run.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "reports/diagnosis/requested_lease.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep {
namespace {

/// Why a result without findings is not a PASS, and what to do about it.
struct MissingEvidence {
  std::string reason{};
  std::string remedy{};
  bool outranks_risks = false;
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

/// What the whole test needs, whichever faults it tries.
MissingEvidence missing_precondition(const assess::TestEvidence& evidence) {
  const auto load = std::ranges::find(evidence.loads, false, &LoadEvidence::has_succeeded);
  if (load != evidence.loads.end()) {
    return {fmt::format("the load {} never succeeded", load->name), remedy_for_failed_load(*load),
            true};
  }
  if (!evidence.unreadable_lock_command.empty()) {
    return {fmt::format("Lockstep does not know what {} does to a lock",
                        evidence.unreadable_lock_command),
            "Let the program report its holds, or add log patterns under [holds]."};
  }
  if (!evidence.has_invariants) return {};
  if (!evidence.has_visible_store) {
    return {"the application keeps its data where Lockstep cannot see it",
            "No fault can come between its writes. Let it use a service, the shared directory, or "
            "a file that it syncs at each commit."};
  }
  if (evidence.has_changed_checked_data) return {};
  const std::vector<std::string> data(evidence.checked_data.begin(), evidence.checked_data.end());
  return {"the data that the invariants read never changed",
          fmt::format("No change to {} was committed. Check that the application commits its work, "
                      "and that an invariant reads what it writes.",
                      data.empty() ? "what they read" : reports::listed(data))};
}

/// The faults for which the plan has no trial. A cluster's recipes are faults of its servers.
std::vector<std::string> unplanned_faults(const assess::Findings& findings) {
  std::vector<std::string> names;
  for (const assess::Condition& fault : assess::conditions::of_each_fault) {
    const std::vector<std::string> kinds =
        grammar::split_at_commas(fault_type(fault.id).aliases.kinds);
    const bool is_of_client =
        std::ranges::count(
            std::array{FaultId::pause, FaultId::client_crash, FaultId::partition,
                       FaultId::client_clock_jump, FaultId::late_reply, FaultId::delayed_write},
            fault.id) > 0;
    const auto covers = [&](const assess::Condition& one) {
      return one.id == fault.id ||
             (one.recipe != nullptr && std::ranges::count(kinds, one.recipe->kind) > 0 &&
              is_of_client == (one.recipe->aim == ClusterRecipe::Aim::client));
    };
    if (std::ranges::none_of(findings.planned, covers)) names.emplace_back(fault.summary);
  }
  return names;
}

void add_replaced_servers(const Scenario& scenario, std::vector<std::string>& missed) {
  const auto loaded = deployment::deployment_of(scenario.lock_settings);
  if (!loaded) return;
  for (const deployment::NodeGroup& service : (*loaded)->services) {
    if (service.stands_in_for.empty()) continue;
    missed.push_back(fmt::format("{} itself ({} stands in for it)", service.stands_in_for,
                                 service.kind->names.front()));
  }
}

std::vector<std::string> not_tested(const assess::Plan& plan, const assess::Findings& findings,
                                    const TestJob& job, std::vector<std::string> missed) {
  if (job.has_only_saved_runs) return {"anything but the saved run"};
  const std::vector<std::string> left_out = plan.left_out();
  if (!job.selection.is_all) {
    missed.emplace_back("the faults that --faults leaves out");
  } else if (plan.is_complete() || !plan.type().is_program) {
    std::ranges::copy_if(
        unplanned_faults(findings), std::back_inserter(missed), [&](const std::string& fault) {
          return std::ranges::none_of(
              left_out, [&](const std::string& one) { return one.starts_with(fault); });
        });
  }
  std::ranges::copy(findings.evidence.unreadable, std::back_inserter(missed));
  if (plan.type().is_program) add_replaced_servers(job.options.base, missed);
  if (!omissions_of(job.options.base).empty())
    missed.emplace_back("what --dry-run lists as not used");
  if (job.request.runs == 1 && !plan.type().is_program)
    missed.emplace_back("rare timings and pairs of faults (this was a quick test)");
  std::ranges::copy(left_out, std::back_inserter(missed));
  return missed;
}

MissingEvidence without_some_trial(const assess::Findings& findings,
                                   const std::vector<std::string>& missed,
                                   const std::string& open_point, bool is_program) {
  if (!findings.obstacle.empty()) {
    return {missed.empty() ? "some runs could not be checked"
                           : "no run could be checked under " + missed.front(),
            "Fix this problem: " + findings.obstacle};
  }
  if (!open_point.empty() && !findings.unmet.empty()) {
    return {"a trial could not have failed, because no rival came",
            fmt::format("Add senders with `concurrency`, or let the programs work for longer. This "
                        "concerns {}.",
                        findings.unmet)};
  }
  if (!open_point.empty()) {
    return {"a planned fault was never injected",
            fmt::format("Make the program reach this point more often, or add --duration: {}.",
                        open_point.substr(point_prefix.size()))};
  }
  if (!missed.empty() && !is_program) return {};  // The settings may leave a fault no moment.
  return {missed.empty() ? "some runs checked no property" : "no run tested " + missed.front(),
          "Let the clients keep working for longer, or add --duration."};
}

MissingEvidence missing_evidence(const assess::Findings& findings,
                                 const std::vector<std::string>& missed, const TestJob& job,
                                 bool is_program, const SearchEnd& end) {
  if (const auto& check = end.doubtful_check) {
    return {fmt::format("the invariant \"{}\" never passed", check->name),
            fmt::format("Check the invariant itself. It did not pass at the start either, nor "
                        "without concurrency: {}",
                        check->values),
            true};
  }
  if (findings.has_bug()) return {};
  if (!findings.divergence.empty()) {
    return {"two runs with the same seed differed",
            "Remove the source of nondeterminism. The difference: " + findings.divergence};
  }
  if (job.has_only_saved_runs && !findings.was_stopped) {
    const bool is_checked = findings.obstacle.empty() || !findings.list.empty();
    return is_checked ? missing_precondition(findings.evidence)
                      : without_any_result(findings, is_program);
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
  if (MissingEvidence missing = missing_precondition(findings.evidence); !missing.reason.empty())
    return missing;
  if (!findings.saw_contention && findings.evidence.has_invariants) {
    return {"no two requests or jobs competed for the data",
            "Give a load a `concurrency` of at least 2, or run several replicas.", true};
  }
  if (!findings.saw_contention) {
    return {"no two clients used the same lock",
            "Use at least two clients, and give all of them the same lock name."};
  }
  if (!findings.reached_limit) {
    return {"the lock never had to keep a client out",
            "Check the declared permits. A semaphore needs more busy clients than permits "
            "(--clients), and a read-write lock "
            "needs a writer.",
            true};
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
  return without_some_trial(findings, missed, open == findings.points.end() ? "" : open->first,
                            is_program);
}

}  // namespace

reports::TestReport coverage_report(const assess::Plan& plan, const assess::Findings& findings,
                                    const TestJob& job, const SearchEnd& end) {
  const assess::LockType type = plan.type();
  std::vector<assess::Condition> untested = findings.planned;
  std::erase_if(untested, [&](const assess::Condition& one) { return findings.has_tested(one); });
  std::vector<std::string> missed = summaries_of(untested);
  const bool was_interrupted = end.was_interrupted;
  std::erase_if(untested, [&](const assess::Condition& one) {
    return std::ranges::any_of(findings.waived,
                               [&](const assess::Condition& waived) { return waived.covers(one); });
  });
  MissingEvidence missing =
      missing_evidence(findings, summaries_of(untested), job, type.is_program, end);
  if (!missing.reason.empty() && reports::uses_real_programs(job.options.base) &&
      !was_interrupted && job.selection.is_all) {
    if (!missing.remedy.ends_with('.') && !missing.remedy.ends_with('?')) missing.remedy += '.';
    missing.remedy += " To see what the programs do, add --dry-run.";
  }
  reports::TestReport report{
      .subject = deployment::without_secrets(job.target),
      .unknown = std::move(missing.reason),
      .remedy = std::move(missing.remedy),
      .tested = summaries_of(findings.tested),
      .not_tested = not_tested(plan, findings, job, std::move(missed)),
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
      .has_only_saved_runs = job.has_only_saved_runs,
      .skipped_trials = findings.skipped_attempts,
      .is_risk_unknown = missing.outranks_risks,
      .lacks_precondition =
          end.doubtful_check || !missing_precondition(findings.evidence).reason.empty()};
  for (const auto& [point, coverage] : findings.points) {
    report.points[point.substr(point_prefix.size())] = coverage;
  }
  for (const assess::Condition& condition : findings.tested) {
    if (condition.id != FaultId::contention) report.faults.emplace(condition.summary);
  }
  report.blocked_by_crash = findings.blocked;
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

std::string remedy_for_failed_load(const LoadEvidence& load) {
  if (load.first_reply.empty())
    return "It finished no request. Shorten its `interval`, or raise `duration`.";
  return fmt::format(
      "Its first request got \"{}\". If that reply is expected, as it may be after another load's "
      "request, list its status in `accept`. Otherwise correct the request.",
      load.first_reply);
}

reports::ResultsByFault results_by_fault(const assess::Findings& findings,
                                         const reports::TestReport& report) {
  reports::ResultsByFault results;
  for (const assess::Condition& condition : findings.planned) {
    const auto failure = report.failures.find(std::string(condition.summary));
    if (failure == report.failures.end()) {
      if (findings.has_tested(condition)) results.try_emplace(condition.id);
      continue;
    }
    std::optional<reports::FaultResult>& worst = results[condition.id];
    if (!worst || failure->second.kind < worst->kind) worst = failure->second;
  }
  for (const reports::TestFinding& finding : report.findings) {
    const FaultType* const fault = find_fault_type(finding.id);
    if (fault != nullptr && finding.kind == FindingKind::risk)
      results[fault->id] = {finding.kind, finding.id};
  }
  return results;
}

}  // namespace lockstep
