#include "engine/test/race_test.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <mutex>
#include <ranges>
#include <set>

#include "core/cancellation.hpp"
#include "core/scenario.hpp"
#include "engine/test/acceptance.hpp"
#include "formats/text/shell_word.hpp"
#include "harness/analysis/source_lines.hpp"
#include "harness/assess/experiments/director.hpp"
#include "harness/assess/status/comparison_gaps.hpp"
#include "harness/directed/races/tried_fixes.hpp"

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

bool is_due(const TestedRaces& races, const TestJob& job, const assess::Findings& findings) {
  if (!races.has_requests || !findings.first_run->record.cluster.groups.empty()) return false;
  if (!findings.first_run->gave_up.empty() && !races.is_only_check) return false;
  return !job.has_only_saved_runs || !job.saved_comparisons.empty();
}

void diagnose_race(Finding& finding, const TestJob& job, const assess::LockType& type) {
  const Diagnosis diagnosis = diagnose(finding.run).value_or(Diagnosis());
  if (is_bug(finding)) {
    const assess::Trial trial{.scenario = finding.run.scenario,
                              .conditions = {assess::conditions::contention}};
    const std::optional<assess::Symptom> symptom = assess::classify(finding.run, trial, type);
    finding.id = symptom ? symptom->id : "data-damage";
    finding.diagnosis = diagnosis;
    return;
  }
  const std::optional<std::string> reason = acceptance_of(job.accepted, finding.id);
  finding.accepted = reason.has_value();
  finding.reason = reason.value_or("");
  RaceFacts& race = *finding.race;
  if (race.saved) finding.saved = job.saved_comparisons[*race.saved].path;
  race.accept = fmt::format("{}:{}", finding.id, accepted_entry_of(race));
  finding.diagnosis.differences = std::exchange(finding.diagnosis, diagnosis).differences;
  const std::shared_ptr<const Experiment>& experiment = finding.run.experiment;
  finding.diagnosis.fix.verified =
      experiment && experiment->fixes && !experiment->fixes->unique_key.empty();
  std::string& fix = finding.diagnosis.fix.text;
  fix += fmt::format("{}If the difference is harmless, add --accept {}.", fix.empty() ? "" : " ",
                     shell_word(race.accept));
}

}  // namespace

directed::RaceOptions race_options_of(const TestJob& job, const assess::LockType& type,
                                      bool has_invariants) {
  directed::RaceOptions options{
      .longest_stop = type.tolerated_delay > 0s ? type.tolerated_delay : Order().longest_stop,
      .has_only_saved = job.has_only_saved_runs,
      .compares_data = !has_invariants || job.always_compares_data || job.has_only_saved_runs,
      .ends_at_bug = job.runs.has_value(),
      .shard = job.shard.index,
      .shards = job.shard.count};
  std::ranges::transform(job.accepted.typed, std::back_inserter(options.accepted),
                         accepted_data_in);
  std::ranges::transform(std::views::keys(job.accepted.reasons),
                         std::back_inserter(options.accepted), accepted_data_in);
  std::erase(options.accepted, "");
  return options;
}

TestedRaces races_before_search(const TestJob& job, const assess::Findings& findings,
                                const assess::LockType& type) {
  TestedRaces races{.options = race_options_of(job, type, findings.evidence.has_invariants),
                    .is_only_check = assess::needs_comparison(findings)};
  // A bug, or a run that does not repeat, makes any further search useless.
  races.has_requests = findings.first_run && !findings.has_bug() && findings.divergence.empty() &&
                       !directed::unit_log_of(*findings.first_run).requests.empty();
  races.accepts_all = !races.is_only_check && !findings.evidence.has_invariants &&
                      !job.has_only_saved_runs &&
                      acceptance_of(job.accepted, std::string(not_serializable_risk));
  return races;
}

void search_races(TestedRaces& races, const TestJob& job, const assess::Findings& findings,
                  const RaceCache& cache, WorkerPool& pool, TestProgress& progress) {
  races.has_run = is_due(races, job, findings);
  if (!races.has_run) return;
  const TestProgress::Phase phase(progress, "finding the data that each request uses");
  directed::RaceOptions options = races.options;
  for (const SavedRunOfTest& saved : job.saved_comparisons)
    options.saved.push_back(saved.trial.scenario);
  options.settled = cache.races;
  options.pool = &pool;
  options.run_traced = [&job](const Scenario& scenario) {
    return assess::run_traced(scenario, job.bounds);
  };
  options.on_progress = [&](const directed::RaceProgress& now) { progress.update(now); };
  std::mutex announcing;
  std::set<std::string> announced;  // One overlap can have several races.
  options.on_finding = [&](const Finding& race) {
    if (races.options.on_finding) races.options.on_finding(race);
    const std::string& name = race.race->requests;
    progress.note_race(race.kind, name);
    const std::string line = fmt::format("{} found: {} ({})", is_bug(race) ? "BUG" : "RISK", name,
                                         rank_text(race_rank_of(race)));
    const std::lock_guard lock(announcing);
    if (announced.insert(line).second) progress.announce(line);
  };
  directed::FreshRuns fresh = assess::fresh_runs(job.bounds);
  races.result = directed::find_races(*findings.first_run, options, fresh);
  progress.update(directed::RaceProgress());
  if (races.result.planned_races > 0) cache.save(races.result.settled, !races.result.was_cut_short);
  races.is_incremental = cache.has_other_files;
  const assess::ComparisonScope scope{
      races.is_only_check,
      races.options.compares_data,
      races.accepts_all,
      {races.result.used_entries.begin(), races.result.used_entries.end()}};
  races.gaps = assess::comparison_gaps(races.result, scope);
  races.has_result = assess::has_result(races.result);
  races.has_bug = std::ranges::any_of(races.result.findings, is_bug);
  if (races.has_bug) std::erase_if(races.result.findings, std::not_fn(is_bug));
  for (Finding& race : races.result.findings) {
    if (is_bug(race)) {
      std::tie(race.found_after, race.found_after_cpu) =
          progress.note_race(FindingKind::bug, race.race->requests);
    }
  }
}

std::vector<Finding> take_findings(TestedRaces& races, const TestJob& job,
                                   const assess::LockType& type, WorkerPool& pool) {
  const std::function<bool()> should_stop = CancellationScope::of_this_thread();
  std::vector<Finding>& found = races.result.findings;
  const auto for_leading_findings = [&](std::size_t count,
                                        const std::function<void(Finding&)>& work) {
    const std::vector<std::size_t> order = order_of(found, false);
    pool.for_each(std::min(count, order.size()), [&](std::size_t i) {
      const CancellationScope scope(should_stop);
      work(found[order[i]]);
    });
  };
  directed::FreshRuns fresh = assess::fresh_runs(job.bounds);
  for_leading_findings(found.size(), [&](Finding& race) {
    if (!is_bug(race)) directed::examine_race(race, *races.result.recorded, fresh);
  });
  for (Finding& race : found) {
    if (!is_bug(race)) add_serializable_verdict(race.run);
  }
  // If the budget ends, a reader needs the lines more than the lightest fix.
  const std::size_t shown = job.shows_every_cause ? found.size() : 1;
  for_leading_findings(shown, [&](Finding& race) {
    if (!CancellationScope::is_cancelled()) find_source_lines(race.run, job.bounds);
  });
  for_leading_findings(shown, [&](Finding& race) {
    if (!is_bug(race)) directed::try_changes_of_database(race.run, *races.result.recorded, fresh);
  });
  for (Finding& race : races.result.findings) {
    races.lacks_cause |= !race.run.experiment && races.result.was_cut_short;
    diagnose_race(race, job, type);
  }
  return std::exchange(races.result.findings, {});
}

}  // namespace lockstep
