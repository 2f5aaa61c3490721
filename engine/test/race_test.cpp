#include "engine/test/race_test.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "core/cancellation.hpp"
#include "core/scenario.hpp"
#include "engine/test/acceptance.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/status/comparison_gaps.hpp"

namespace lockstep {
namespace {

bool is_bug(const Finding& race) {
  return race.kind == FindingKind::bug;
}

/// No single run can check this property, so the run gets its verdict from the comparison.
void add_serializable_verdict(Outcome& run) {
  run.kept_for = {serializable_property};
  Verdict& verdict = run.verdicts.emplace_back();
  verdict.property = serializable_property;
  verdict.status = Status::violated;
  verdict.explanation = "the data matched no serial order";
  verdict.at = run.record.ended_at;
}

/// Reading the stacks takes several runs, which are wasted on a program whose stacks show nothing.
bool has_frames(const Outcome& run) {
  return std::ranges::any_of(std::views::values(run.stacks), [](const CallStack& stack) {
    return !stack.frames.empty() || !stack.installed.empty();
  });
}

/// Today's recording has other numbers for its loads, so the finding itself names its requests.
directed::SavedRace race_of(const SavedRunOfTest& saved) {
  const bool is_recorded = static_cast<bool>(saved.trial.scenario.programs.recorded);
  return {saved.trial.scenario, is_recorded ? directed::race_named_in(saved.notes.race) : ""};
}

}  // namespace

std::string accepted_data_in(const std::string& id) {
  const std::string prefix = fmt::format("{}:", not_serializable_risk);
  return id.starts_with(prefix) ? id.substr(prefix.size()) : "";
}

directed::RaceOptions race_options_of(const TestJob& job, const assess::LockType& type,
                                      bool has_invariants) {
  directed::RaceOptions options{
      .longest_stop = type.tolerated_delay > 0s ? type.tolerated_delay : Order().longest_stop,
      .has_only_saved = job.has_only_saved_runs,
      .compares_data = !has_invariants || job.request.serializable || job.has_only_saved_runs,
      .ends_at_bug = job.request.runs.has_value(),
      .shard = job.shard.index,
      .shards = job.shard.count};
  std::ranges::transform(job.request.accepted, std::back_inserter(options.accepted),
                         accepted_data_in);
  std::ranges::transform(std::views::keys(job.reasons), std::back_inserter(options.accepted),
                         accepted_data_in);
  std::erase(options.accepted, "");
  return options;
}

RaceTest::RaceTest(const TestJob& job, const assess::Findings& findings, assess::LockType type)
    : job_(job),
      findings_(findings),
      type_(std::move(type)),
      is_only_check_(assess::needs_comparison(findings)),
      options_(race_options_of(job, type_, findings.evidence.has_invariants)) {}

/// A bug, or a run that does not repeat, makes any further search useless.
bool RaceTest::has_requests() const {
  return findings_.first_run && !findings_.has_bug() && findings_.divergence.empty() &&
         !directed::unit_log_of(*findings_.first_run).requests.empty();
}

bool RaceTest::is_due() const {
  if (!has_requests() || !findings_.first_run->record.cluster.groups.empty()) return false;
  if (!findings_.first_run->gave_up.empty() && !is_only_check_) return false;
  return !job_.has_only_saved_runs || !job_.saved_comparisons.empty();
}

bool RaceTest::accepts_all_races() const {
  return !is_only_check_ && !findings_.evidence.has_invariants && !job_.has_only_saved_runs &&
         acceptance_of(job_, std::string(not_serializable_risk));
}

void RaceTest::run(WorkerPool& pool, TestProgress& progress) {
  has_run_ = is_due();
  if (!has_run_) return;
  const TestProgress::Phase phase(progress, "recording the requests");
  directed::RaceOptions options = options_;
  std::ranges::transform(job_.saved_comparisons, std::back_inserter(options.saved), race_of);
  options.pool = &pool;
  options.run_traced = [this](const Scenario& scenario) {
    return assess::run_traced(scenario, job_.bounds);
  };
  options.on_progress = [&](const directed::RaceProgress& now) { progress.update(now); };
  options.on_finding = [&](const Finding& race) {
    const std::string& name = race.race->requests;
    progress.note_race(race.kind, name);
    progress.announce(fmt::format("{} found: {} ({})", is_bug(race) ? "BUG" : "RISK", name,
                                  rank_text(race_rank_of(race))));
  };
  directed::FreshRuns fresh = assess::fresh_runs(job_.bounds);
  result_ = directed::find_races(*findings_.first_run, options, fresh);
  progress.update(directed::RaceProgress());
  const assess::ComparisonScope scope{is_only_check_,
                                      options_.compares_data,
                                      accepts_all_races(),
                                      {result_.used_entries.begin(), result_.used_entries.end()}};
  gaps_ = assess::comparison_gaps(result_, scope);
  has_result_ = assess::has_result(result_);
  has_bug_ = std::ranges::any_of(result_.findings, is_bug);
  if (has_bug_) std::erase_if(result_.findings, std::not_fn(is_bug));
  for (Finding& race : result_.findings) {
    if (is_bug(race)) {
      std::tie(race.found_after, race.found_after_cpu) =
          progress.note_race(FindingKind::bug, race.race->requests);
    }
  }
}

void RaceTest::diagnose_race(Finding& finding) const {
  const Diagnosis diagnosis = diagnose(finding.run).value_or(Diagnosis());
  if (is_bug(finding)) {
    const assess::Trial trial{.scenario = finding.run.scenario,
                              .conditions = {assess::conditions::contention}};
    const std::optional<assess::Symptom> symptom = assess::classify(finding.run, trial, type_);
    finding.id = symptom ? symptom->id : "data-damage";
    finding.diagnosis = diagnosis;
    return;
  }
  const std::optional<std::string> reason = acceptance_of(job_, finding.id);
  finding.accepted = reason.has_value();
  finding.reason = reason.value_or("");
  RaceFacts& race = *finding.race;
  if (race.saved) finding.saved = job_.saved_comparisons[*race.saved].path;
  race.accept = fmt::format("{}:{}", finding.id, directed::accepted_entry_of(finding));
  finding.diagnosis.differences = std::exchange(finding.diagnosis, diagnosis).differences;
  std::string& fix = finding.diagnosis.fix.text;
  fix += fmt::format("{}If the difference is harmless, add --accept {}.", fix.empty() ? "" : " ",
                     shell_word(race.accept));
}

std::vector<Finding> RaceTest::take_findings(WorkerPool& pool) {
  const std::function<bool()> should_stop = CancellationScope::of_this_thread();
  const auto add_lines = [&](std::size_t i) {
    const CancellationScope scope(should_stop);
    if (!CancellationScope::is_cancelled()) find_source_lines(result_.findings[i].run, job_.bounds);
  };
  for (Finding& race : result_.findings) {
    if (!is_bug(race)) add_serializable_verdict(race.run);
  }
  if (!result_.findings.empty()) add_lines(0);
  if (!result_.findings.empty() && job_.shows_every_cause && has_frames(result_.findings[0].run))
    pool.for_each(result_.findings.size() - 1, [&](std::size_t i) { add_lines(i + 1); });
  for (Finding& race : result_.findings) {
    lacks_cause_ |= !race.run.experiment && result_.was_cut_short;
    diagnose_race(race);
  }
  return std::exchange(result_.findings, {});
}

/// The invariants of a cluster get their overlaps from the search under faults.
void RaceTest::report_missing_search(TestReport& report) const {
  if (job_.has_only_saved_runs || !has_requests()) return;
  const Outcome& busy = *findings_.first_run;
  const bool is_cluster = !busy.record.cluster.groups.empty();
  report.gaps.push_back({GapKind::not_tested, options_.compares_data
                                                  ? assess::overlapping_requests
                                                  : assess::overlaps_under_invariants});
  if (accepts_all_races() || (is_cluster && !options_.compares_data)) return;
  report.gaps.push_back(
      {GapKind::uncompared_requests, "the requests were not searched for races",
       is_cluster ? fmt::format("Lockstep cannot compare the data of a cluster. Check it with an "
                                "[[invariant]], or add --accept {}.",
                                not_serializable_risk)
                  : "Fix this problem: " + busy.gave_up});
}

void RaceTest::add_overlaps(TestReport& report) const {
  const bool is_accepted = !has_bug_ && acceptance_of(job_, std::string(not_serializable_risk));
  for (const auto& [key, entry] : result_.ledger.entries()) {
    const bool is_open = entry.status() == LedgerStatus::not_tested;
    if (is_open && has_bug_) continue;  // The search has ended at that bug.
    const bool is_excused =
        is_open ? accepts_all_races() : entry.result == LedgerStatus::violated && is_accepted;
    report.ledger.settle(key, is_excused ? LedgerStatus::excused : entry.result);
    if (entry.obstacle) report.ledger.obstruct(key, *entry.obstacle);
  }
}

/// Only a search that has tried every overlap can tell.
void RaceTest::warn_about_unused_entries(TestReport& report) const {
  if (!options_.compares_data || job_.has_only_saved_runs || job_.shard.count > 1 ||
      !result_.obstacle.empty() || result_.tested_races < result_.planned_races || has_bug_)
    return;
  for (const std::string& entry : options_.accepted) {
    if (!result_.used_entries.contains(entry))
      report.warnings.push_back(
          fmt::format("the accepted entry \"{}:{}\" matches no difference, so correct or remove it",
                      not_serializable_risk, entry));
  }
}

void RaceTest::complete(TestReport& report) const {
  if (!has_run_) return report_missing_search(report);
  add_overlaps(report);
  warn_about_unused_entries(report);
  report.experiments = result_.experiments;
  report.overlaps = result_.planned_races;
  report.tested_overlaps = result_.tested_races;
  std::ranges::copy(gaps_, std::back_inserter(report.gaps));
  const char* const name =
      options_.compares_data ? assess::overlapping_requests : assess::overlaps_under_invariants;
  const bool is_empty_shard = job_.shard.count > 1 && result_.planned_races == 0;
  if (is_empty_shard && has_result_ && is_only_check_)
    report.warnings.emplace_back(
        "the other shards have all overlaps of requests, so use fewer shards");
  if (has_result_) report.tested.emplace_back(name);
  report.was_cut_short |= result_.was_cut_short;
  const auto first =
      std::ranges::find_if(report.findings, [](const auto& one) { return one.race.has_value(); });
  if (first != report.findings.end()) report.failures[name] = {first->kind, first->id};
  if (lacks_cause_) {
    report.warnings.emplace_back(job_.budget && !report.was_interrupted
                                     ? "there was no time to find the cause, so raise --budget"
                                     : "the test ended before it had found the cause");
  }
  if (!result_.sign_of_memory.empty()) {
    report.warnings.push_back(
        fmt::format("{} took another course after its data was undone, so the programs may keep "
                    "data in memory. "
                    "They started afresh for each experiment, which is much slower",
                    result_.sign_of_memory));
  }
  report_saved_comparisons(report);
}

void RaceTest::report_saved_comparisons(TestReport& report) const {
  using Result = SavedFindingResult::Result;
  for (std::size_t i = 0; i < result_.saved.size(); ++i) {
    const std::string& path = job_.saved_comparisons[i].path;
    if (result_.saved[i] == Status::violated) {
      report.saved.push_back({path, Result::fails, "still fails"});
    } else if (result_.saved[i] == Status::holds) {
      report.saved.push_back({path, Result::passes,
                              result_.used_entries.empty()
                                  ? "passes at each statement"
                                  : fmt::format("passes{}", apart_from_accepted_data)});
    } else if (result_.saved[i] || job_.shard.count == 1) {
      report.saved.push_back({path, Result::not_tried, "was not checked"});
    }
  }
}

}  // namespace lockstep
