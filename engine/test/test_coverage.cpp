#include "engine/test/test_coverage.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "backends/backend.hpp"
#include "core/point.hpp"
#include "engine/test/message_coverage.hpp"
#include "findings/diagnosis/requested_lease.hpp"
#include "harness/assess/status/obligations.hpp"
#include "harness/run.hpp"
#include "programs/deployment/config/secrets.hpp"
#include "programs/deployment/deployment_lock.hpp"
#include "programs/deployment/services/service_kinds.hpp"

namespace lockstep {
namespace {

std::string more_time(const TestJob& job, Duration estimate) {
  // An estimate from the first runs is rough, and shrinking needs a part of the budget.
  const std::int64_t seconds = estimate * 2 / 10s * 10 + 10;
  if (!job.budget)
    return fmt::format("Give it more time: add --budget {}s, or split it with --shard.", seconds);
  const std::string needed =
      estimate > *job.budget ? fmt::format(", or raise it to {}s", seconds) : "";
  return fmt::format("Give it more time: remove --budget{}. --shard can split the work.", needed);
}

std::vector<std::string> replaced_servers(const Scenario& scenario) {
  const auto loaded = deployment::deployment_of(scenario);
  if (!loaded) return {};
  std::vector<std::string> names;
  for (const deployment::NodeGroup& service : (*loaded)->services) {
    if (service.stands_in_for.empty()) continue;
    names.push_back(fmt::format("{} itself ({} stands in for it)", service.stands_in_for,
                                service.kind->names.front()));
  }
  return names;
}

Gap with_hint(Gap gap, const TestJob& job, const assess::SearchScope& scope) {
  if (uses_real_programs(job.options.base) && !scope.was_interrupted && job.selection.is_all) {
    if (!gap.remedy.ends_with('.') && !gap.remedy.ends_with('?')) gap.remedy += '.';
    gap.remedy += " To see what the programs do, add --dry-run.";
  }
  return gap;
}

std::vector<Gap> gaps_of_search(const assess::Plan& plan, const assess::Findings& findings,
                                const TestJob& job, assess::SearchScope scope) {
  scope.parts = assess::parts_of(job.options.base, findings.evidence);
  std::vector<Gap> gaps = assess::untested_parts(plan, findings, scope);
  std::optional<Gap> missing = assess::missing_evidence(findings, scope);
  if (missing) gaps.push_back(with_hint(std::move(*missing), job, scope));
  return gaps;
}

void add_obligations(const assess::Findings& findings, const TestJob& job,
                     const assess::SearchScope& scope, TestReport& report) {
  const auto add = [&](LedgerKey::Kind kind, const assess::Obligation& one) {
    // A bug ends the test, and what is left open then is no news.
    if (findings.has_bug() && !scope.doubtful_check && one.obstacle && !one.is_violated) return;
    const LedgerKey key{kind, one.name};
    report.ledger.settle(key, one.is_violated && !scope.doubtful_check ? LedgerStatus::violated
                                                                       : LedgerStatus::held);
    if (!one.obstacle) return;
    const bool is_about_programs = kind != LedgerKey::Kind::run;
    report.ledger.obstruct(
        key, is_about_programs ? with_hint(*one.obstacle, job, scope) : *one.obstacle);
  };
  for (const assess::Obligation& load : assess::load_obligations(findings, scope))
    add(LedgerKey::Kind::load, load);
  for (const assess::Obligation& lock : assess::lock_obligations(findings, scope))
    add(LedgerKey::Kind::lock, lock);
  if (const auto runs = assess::run_obligation(findings, scope)) add(LedgerKey::Kind::run, *runs);
}

bool has_open_entry(const TestReport& report) {
  return std::ranges::any_of(report.ledger.entries(), [](const auto& entry) {
    return entry.second.status() == LedgerStatus::not_tested;
  });
}

}  // namespace

assess::SearchScope scope_of(const TestJob& job, const assess::Plan& plan, const SearchEnd& end) {
  const Scenario& base = job.options.base;
  assess::SearchScope scope{.is_program = plan.type().is_program,
                            .is_cluster = !server_groups_of(base).empty(),
                            .is_shard = job.shard.count > 1,
                            .is_quick = job.runs == 1,
                            .has_only_saved_runs = job.has_only_saved_runs,
                            .selection = job.selection,
                            .faults = job.requested_faults,
                            .was_interrupted = end.was_interrupted,
                            .more_time = more_time(job, end.estimate),
                            .doubtful_check = end.doubtful_check,
                            .relies_on_comparison = end.relies_on_comparison,
                            .lock = base.lock,
                            .requested_runs = job.runs.value_or(0),
                            .experiments = end.experiments};
  if (scope.is_program) scope.omissions = replaced_servers(base);
  if (!omissions_of(base).empty()) scope.omissions.emplace_back("what --dry-run lists as not used");
  return scope;
}

TestReport coverage_report(const assess::Plan& plan, const assess::Findings& findings,
                           const TestJob& job, const assess::SearchScope& scope) {
  const assess::LockType type = plan.type();
  TestReport report{.subject = deployment::without_secrets(job.target),
                    .gaps = gaps_of_search(plan, findings, job, scope),
                    .warnings = job.warnings,
                    .seed = job.options.base.seed,
                    .runs = findings.runs,
                    .was_cut_short = findings.was_stopped,
                    .inferred = plan.inferred(),
                    .shard = job.shard.index + 1,
                    .shards = job.shard.count,
                    .command = job.command,
                    .plan = plan.digest(),
                    .was_interrupted = scope.was_interrupted,
                    .has_only_saved_runs = job.has_only_saved_runs,
                    .skipped_trials = findings.skipped_attempts};
  add_obligations(findings, job, scope, report);
  for (const auto& [point, coverage] : findings.points) {
    report.points[point.substr(point_prefix.size())] = coverage;
  }
  for (const assess::Condition& condition : findings.tested) {
    if (std::ranges::count(report.tested, condition.summary) == 0)
      report.tested.emplace_back(condition.summary);
    if (condition.id != FaultId::contention) report.faults.emplace(condition.summary);
  }
  report.blocked_by_crash = findings.blocked;
  report.blocked_by_sigterm = findings.blocked_by_sigterm;
  // Without a lease, the setting of that name is only the time scale of the faults.
  const Claims& claims = find_backend(job.options.base.lock)->claims;
  report.has_no_lease = !type.is_program && (!claims.expires || claims.held_by_connection);
  if (type.lease_is_known && !report.has_no_lease) report.lease = type.lease;
  if (findings.tested.empty() || findings.has_bug()) return report;
  report.facts = message_facts(findings.evidence, plan);
  if (!findings.excused_error.empty()) {
    report.warnings.push_back("the program exited with an error under " + findings.excused_error);
  }
  if (!findings.obstacle.empty() && !main_gap_of(report).forbids_pass() &&
      !has_open_entry(report)) {
    report.warnings.push_back("some runs could not be checked: " + findings.obstacle);
  }
  return report;
}

ResultsByFault results_by_fault(const assess::Findings& findings, const TestReport& report) {
  ResultsByFault results;
  for (const assess::Condition& condition : findings.planned) {
    const auto failure = report.failures.find(std::string(condition.summary));
    if (failure == report.failures.end()) {
      if (findings.has_tested(condition)) results.try_emplace(condition.id);
      continue;
    }
    std::optional<FaultResult>& worst = results[condition.id];
    if (!worst || failure->second.kind < worst->kind) worst = failure->second;
  }
  for (const Finding& finding : report.findings) {
    const FaultType* const fault = find_fault_type(finding.id);
    if (fault != nullptr && finding.kind == FindingKind::risk)
      results[fault->id] = {finding.kind, finding.id};
  }
  return results;
}

}  // namespace lockstep
