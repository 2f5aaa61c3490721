#include "engine/test/race_coverage.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "harness/assess/status/comparison_gaps.hpp"

namespace lockstep {
namespace {

/// The invariants of a cluster get their overlaps from the search under faults.
void report_missing_search(const TestedRaces& races, const TestJob& job,
                           const assess::Findings& findings, TestReport& report) {
  if (job.has_only_saved_runs || !races.has_requests) return;
  const Outcome& busy = *findings.first_run;
  const bool is_cluster = !busy.record.cluster.groups.empty();
  report.gaps.push_back({GapKind::not_tested, races.options.compares_data
                                                  ? assess::overlapping_requests
                                                  : assess::overlaps_under_invariants});
  if (races.accepts_all || (is_cluster && !races.options.compares_data)) return;
  report.gaps.push_back(
      {GapKind::uncompared_requests, "the requests were not searched for races",
       is_cluster ? fmt::format("Lockstep cannot compare the data of a cluster. Check it with an "
                                "[[invariant]], or add --accept {}.",
                                not_serializable_risk)
                  : "Fix this problem: " + busy.gave_up});
}

void add_overlaps(const TestedRaces& races, const TestJob& job, TestReport& report) {
  const bool is_accepted =
      !races.has_bug && acceptance_of(job.accepted, std::string(not_serializable_risk));
  for (const auto& [key, entry] : races.result.ledger.entries()) {
    const bool is_open = entry.status() == LedgerStatus::not_tested;
    if (is_open && races.has_bug) continue;  // The search has ended at that bug.
    const bool is_excused =
        is_open ? races.accepts_all : entry.result == LedgerStatus::violated && is_accepted;
    report.ledger.settle(key, is_excused ? LedgerStatus::excused : entry.result);
    if (entry.obstacle) report.ledger.obstruct(key, *entry.obstacle);
  }
}

/// Only a search that has tried every overlap can tell.
void warn_about_unused_entries(const TestedRaces& races, const TestJob& job, TestReport& report) {
  if (!races.options.compares_data || job.has_only_saved_runs || job.shard.count > 1 ||
      !races.result.obstacle.empty() || races.result.tested_races < races.result.planned_races ||
      races.has_bug)
    return;
  for (const std::string& entry : races.options.accepted) {
    if (!races.result.used_entries.contains(entry))
      report.warnings.push_back(
          fmt::format("the accepted entry \"{}:{}\" matches no difference, so correct or remove it",
                      not_serializable_risk, entry));
  }
}

void report_saved_comparisons(const TestedRaces& races, const TestJob& job, TestReport& report) {
  using Result = SavedFindingResult::Result;
  for (std::size_t i = 0; i < races.result.saved.size(); ++i) {
    const std::string& path = job.saved_comparisons[i].path;
    if (races.result.saved[i] == Status::violated) {
      report.saved.push_back({path, Result::fails, "still fails"});
    } else if (races.result.saved[i] == Status::holds) {
      report.saved.push_back({path, Result::passes,
                              races.result.used_entries.empty()
                                  ? "passes at each statement"
                                  : fmt::format("passes{}", apart_from_accepted_data)});
    } else if (races.result.saved[i] || job.shard.count == 1) {
      report.saved.push_back({path, Result::not_tried, "was not checked"});
    }
  }
}

}  // namespace

void report_races(const TestedRaces& races, const TestJob& job, const assess::Findings& findings,
                  TestReport& report) {
  if (!races.has_run) return report_missing_search(races, job, findings, report);
  add_overlaps(races, job, report);
  warn_about_unused_entries(races, job, report);
  report.experiments = races.result.experiments;
  report.overlaps = races.result.planned_races;
  report.tested_overlaps = races.result.tested_races;
  (races.is_incremental ? report.unchanged_overlaps : report.continued_overlaps) =
      races.result.earlier_races;
  std::ranges::copy(races.gaps, std::back_inserter(report.gaps));
  const char* const name = races.options.compares_data ? assess::overlapping_requests
                                                       : assess::overlaps_under_invariants;
  const bool is_empty_shard = job.shard.count > 1 && races.result.planned_races == 0;
  if (is_empty_shard && races.has_result && races.is_only_check)
    report.warnings.emplace_back(
        "the other shards have all overlaps of requests, so use fewer shards");
  if (races.has_result) report.tested.emplace_back(name);
  report.was_cut_short |= races.result.was_cut_short;
  const auto first =
      std::ranges::find_if(report.findings, [](const auto& one) { return one.race.has_value(); });
  if (first != report.findings.end()) report.failures[name] = {first->kind, first->id};
  if (races.lacks_cause) {
    report.warnings.emplace_back(job.budget && !report.was_interrupted
                                     ? "there was no time to find the cause, so raise --budget"
                                     : "the test ended before it had found the cause");
  }
  if (!races.result.sign_of_memory.empty()) {
    report.warnings.push_back(fmt::format(
        "{} took another course after its data was undone, so the programs may keep "
        "data in memory. "
        "They started afresh for each experiment that could depend on it, which is much slower",
        races.result.sign_of_memory));
  }
  report_saved_comparisons(races, job, report);
}

}  // namespace lockstep
