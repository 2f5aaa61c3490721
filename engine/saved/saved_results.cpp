#include "engine/saved/saved_results.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "engine/saved/dependency_versions.hpp"
#include "engine/test/acceptance.hpp"
#include "findings/ledger_gaps.hpp"
#include "formats/text/shell_word.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

using SavedStatus = SavedFindingResult::Result;

constexpr const char* remedy_for_missed_fault =
    "Run the whole test, which tries that fault at today's points.";

LedgerKey key_of_saved(const std::string& path) {
  return {LedgerKey::Kind::saved_finding, path};
}

/// Empty, or a remark in parentheses.
std::string versions_since(const SavedRunOfTest& saved, const TestJob& job) {
  if (saved.notes.versions.empty()) return "";
  const std::string changes =
      changed_versions(saved.notes.versions, dependency_versions(job.options.base));
  return changes.empty() ? "" : fmt::format(" ({})", changes);
}

SavedFindingResult result_of_saved(const SavedRunOfTest& saved, const assess::SavedResult& result,
                                   const TestJob& job) {
  if (result.symptom) return {saved.path, SavedStatus::fails, "still fails"};
  if (!result.was_checked) return {saved.path, SavedStatus::not_tried, "was not checked"};
  const std::string since = versions_since(saved, job);
  if (!result.was_hit) {
    return {saved.path, SavedStatus::missed,
            "is retired, because the programs no longer reach its fault" + since};
  }
  return {saved.path, SavedStatus::passes,
          result.was_moved ? "passes when it is tried at each of today's statements" + since
                           : fmt::format("passes with {}{}", counted(result.runs, "seed"), since)};
}

bool is_accepted_finding(const SavedRunOfTest& saved, const TestJob& job) {
  if (saved.notes.is_bug) return false;
  if (acceptance_of(job.accepted, saved.notes.id)) return true;
  if (saved.notes.race.empty()) return false;
  return job.accepted.reasons.contains(saved.notes.race) ||
         std::ranges::count(job.accepted.typed, saved.notes.race) > 0;
}

/// An entry on the command line may cover the race in other words than the finding has.
bool may_pass_by_acceptance(const SavedRunOfTest& saved, const TestJob& job) {
  const auto accepts_data = [](const std::string& id) { return !accepted_data_in(id).empty(); };
  return saved.notes.id == not_serializable_risk &&
         std::ranges::any_of(job.accepted.typed, accepts_data);
}

Gap gap_of_lapse(const SavedRunOfTest& saved, const TestJob& job) {
  return {GapKind::unchecked_saved_run,
          "the failure did not recur, although none of the project's files has changed" +
              versions_since(saved, job),
          "The bug is probably still there. Test with the versions that saved the finding, or "
          "search again with --runs 1000. If you fixed it outside the project, delete the "
          "finding's directory."};
}

Gap gap_of_missing_result() {
  return {GapKind::unchecked_saved_run, "the saved run had no result",
          "Remove the other reasons for UNKNOWN, or raise --budget. If its files were edited, "
          "restore them. If the finding no longer applies, delete its directory."};
}

void settle_saved_finding(const SavedRunOfTest& saved, SavedFindingResult& result,
                          const TestJob& job, TestLedger& ledger) {
  const LedgerKey key = key_of_saved(saved.path);
  const SavedStatus status = result.result;
  if (is_accepted_finding(saved, job)) return ledger.settle(key, LedgerStatus::excused);
  if (status == SavedStatus::fails) return ledger.settle(key, LedgerStatus::violated);
  if (status == SavedStatus::not_tried) return ledger.obstruct(key, gap_of_missing_result());
  if (saved.is_unchanged) {
    if (may_pass_by_acceptance(saved, job)) return ledger.settle(key, LedgerStatus::excused);
    // No report may call it fixed.
    if (status == SavedStatus::passes) result.result = SavedStatus::not_tried;
    result.text = "did not fail again, although none of the project's files has changed";
    return ledger.obstruct(key, gap_of_lapse(saved, job));
  }
  if (status == SavedStatus::missed && job.has_only_saved_runs) {
    return ledger.obstruct(key,
                           {GapKind::unchecked_saved_run, "the programs no longer reach its fault",
                            remedy_for_missed_fault});
  }
  ledger.settle(key, LedgerStatus::held);
}

bool has_result_for(const std::string& path, const TestReport& report) {
  return std::ranges::count(report.saved, path, &SavedFindingResult::path) > 0;
}

}  // namespace

void report_saved_runs(const TestJob& job, const std::vector<assess::SavedResult>& results,
                       bool could_show_fix, TestReport& report) {
  for (std::size_t i = 0; i < job.saved.size(); ++i) {
    const SavedRunOfTest& saved = job.saved[i];
    assess::SavedResult made = results.at(i);
    // The saved runs are the first trials of their round, which the shards take in turns.
    if (i % job.shard.count != job.shard.index && made.runs == 0) continue;
    made.was_checked &= could_show_fix;
    const SavedFindingResult one = result_of_saved(saved, made, job);
    if (saved.notes.id.empty()) {  // A scenario's own run is no finding.
      const bool is_open =
          one.result == SavedStatus::missed || one.result == SavedStatus::not_tried;
      if (job.has_only_saved_runs && is_open) {
        report.gaps.push_back(
            {GapKind::unchecked_saved_run, "the saved run " + one.text, remedy_for_missed_fault});
      }
      continue;
    }
    report.saved.push_back(one);
    if (saved.is_variant) continue;  // Its failure needs a finding with today's command.
    for (Finding& finding : report.findings) {
      const bool shows_it =
          made.symptom ? made.symptom->id == finding.id
                       : one.result == SavedStatus::not_tried && saved.notes.id == finding.id;
      if (shows_it && finding.saved.empty() && finding.kind != FindingKind::note && !finding.race)
        finding.saved = saved.path;
    }
  }
}

void settle_saved_findings(const TestJob& job, TestReport& report) {
  report.ledger.add(job.findings_without_run);
  for (const auto* list : {&job.saved, &job.saved_comparisons}) {
    for (const SavedRunOfTest& saved : *list) {
      if (saved.notes.id.empty()) continue;
      if (!has_result_for(saved.path, report)) {
        if (job.shard.count > 1) continue;  // Another shard has it.
        report.saved.push_back({saved.path, SavedStatus::not_tried, "was not checked"});
      }
      const auto result = std::ranges::find(report.saved, saved.path, &SavedFindingResult::path);
      settle_saved_finding(saved, *result, job, report.ledger);
      // That another command passes does not show that the finding is fixed.
      if (saved.is_variant) report.saved.erase(result);
    }
  }
  if (job.findings_of_other_targets.empty()) return;
  report.gaps.push_back({GapKind::not_tested,
                         fmt::format("{} of other targets (lockstep test {})",
                                     counted(job.findings_of_other_targets.size(), "saved finding"),
                                     shell_word(job.findings_directory))});
}

std::vector<std::string> races_of_other_shards(const TestJob& job, const TestReport& report) {
  std::vector<std::string> paths;
  for (const SavedRunOfTest& saved : job.saved_comparisons) {
    if (!has_result_for(saved.path, report) && !saved.is_variant &&
        !is_accepted_finding(saved, job))
      paths.push_back(saved.path);
  }
  return paths;
}

void expect_saved_races(const std::vector<std::string>& paths, TestReport& merged) {
  TestLedger missing;
  for (const std::string& path : paths) {
    if (!has_result_for(path, merged))
      missing.obstruct(key_of_saved(path), gap_of_missing_result());
  }
  merged.ledger.add(missing);
  std::ranges::move(gaps_of(missing), std::back_inserter(merged.gaps));
}

std::optional<TestJob> job_for_retired_finding(TestJob job, const TestReport& report) {
  if (!job.has_only_saved_runs || job.saved.empty() || report.saved.empty() ||
      report.was_cut_short || report.saved.front().result != SavedStatus::missed)
    return std::nullopt;
  const SavedRunOfTest saved = std::exchange(job.saved, {}).front();
  job.has_only_saved_runs = false;
  SavedFindingResult result = report.saved.front();
  settle_saved_finding(saved, result, job, job.findings_without_run);
  job.selection = assess::selection_of(saved.notes.id);
  for (const Fault& fault : saved.trial.scenario.faults) {
    if (saved.notes.is_bug) job.selection.add_risks_of_kind(fault.kind);
  }
  job.selection.risks.insert(FaultId::contention);
  job.warnings.push_back(
      "the saved run no longer fails, because its statement is gone. Its fault was tried "
      "wherever it applies today");
  return job;
}

}  // namespace lockstep
