#include "cli/libraries/cells.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>

#include "checker/violation.hpp"
#include "engine/libraries/library_jobs.hpp"
#include "harness/assess/status/stale_holders.hpp"

namespace lockstep {
namespace {

using reports::LibraryResult;

/// When the client learned that it had lost the lock: before it wrote, afterwards, or never.
reports::LossNotice loss_notification(const Record& record, const Belief& displaced) {
  using reports::LossNotice;
  if (displaced.end == BeliefEnd::crashed)
    return LossNotice::in_time;  // the loss ended its program
  if (displaced.end == BeliefEnd::told)
    return assess::wrote_during(record, displaced) ? LossNotice::late : LossNotice::in_time;
  const auto answer = std::ranges::find_if(record.history, [&displaced](const Op& op) {
    return op.process == displaced.process && op.f == "release" && op.time >= displaced.to &&
           op.type != OpType::invoke;
  });
  return answer != record.history.end() && answer->type == OpType::fail ? LossNotice::late
                                                                        : LossNotice::never;
}

std::set<reports::LossNotice> notices_in(const Record& record) {
  std::set<reports::LossNotice> notices;
  for (const Belief& hold : record.beliefs) {
    if (hold.end != BeliefEnd::run_ended && assess::was_displaced(record, hold))
      notices.insert(loss_notification(record, hold));
  }
  return notices;
}

bool is_bug_of_server(std::string_view id) {
  return id == "server-failure" || id == "message-storm" || id == "split-brain";
}

TestedCell failed_cell(const FaultColumn& column, const FinishedTest& test,
                       const std::string& fault) {
  const FaultResult& failure = test.report.failures.at(fault);
  if (is_bug_of_server(failure.id)) {
    return {{.fault = {},
             .result = LibraryResult::undecided,
             .sentence = fmt::format("the server itself failed ({})", failure.id)}};
  }
  const Outcome& whole = test.search.failed_runs.at(fault)->outcome;
  TestedCell tested{cell_for_outcome(whole), &whole};
  reports::LibraryCell& cell = tested.cell;
  cell.result = std::max(cell.result, LibraryResult::other_failure);
  const bool is_bug = failure.kind == FindingKind::bug;
  cell.answerable = is_bug ? reports::ResponsibleParty::library : column.party;
  cell.remedy = is_bug ? "a correct lock of this type tolerates this" : column.remedy;
  if (!is_bug && cell.result == LibraryResult::deadlock)
    cell.remedy = "give the lock an expiry, or remove it when its holder has died";
  for (const Finding& finding : test.report.findings) {
    if (finding.id != failure.id || finding.kind == FindingKind::note) continue;
    if (cell.sentence.empty()) cell.sentence = finding.diagnosis.result;
    // A test shrinks only one run of each finding, which may be that of another column.
    if (std::ranges::count(finding.conditions, fault, &assess::Condition::summary) > 0)
      tested.run = &finding.run;
  }
  return tested;
}

}  // namespace

TestedCell cell_of(const FaultColumn& column, const FinishedTest& test) {
  TestedCell worst;
  bool is_open = false;
  for (const assess::Condition& condition : test.search.planned) {
    if (!column.shows(name_of(condition.id))) continue;
    const std::string fault(condition.summary);
    is_open |= !test.search.has_tested(condition);
    TestedCell one{{.fault = {}, .result = LibraryResult::excludes}};
    if (test.report.failures.contains(fault)) one = failed_cell(column, test, fault);
    if (reports::is_worse(one.cell, worst.cell)) worst = std::move(one);
  }
  // Without a run that worked, or in a test that was cut short, the plan is not known.
  const bool is_unplanned = test.search.tested.empty() || !test.search.has_all_rounds;
  const bool is_incomplete =
      worst.cell.result == LibraryResult::absent
          ? is_unplanned
          : is_open || test.search.was_stopped || !test.search.divergence.empty();
  if (worst.cell.result <= LibraryResult::excludes && is_incomplete) {
    const Gap gap = main_gap_of(test.report);
    worst.cell.result = LibraryResult::undecided;
    worst.cell.sentence = gap.forbids_pass() ? gap.text + ". " + gap.remedy
                                             : "no run with this fault could be checked";
  }
  worst.cell.fault = column.name;
  worst.cell.seed = test.report.seed;
  worst.cell.runs = worst.cell.result == LibraryResult::absent ? 0 : 1;
  return worst;
}

reports::LossNotice earliest_notice(const FinishedTest& test) {
  // The test keeps the runs with the most damage, in which the holder's check came too early.
  if (test.search.saw_timely_loss_notice) return reports::LossNotice::in_time;
  std::set<reports::LossNotice> notices;
  for (const assess::Condition& condition : test.search.planned) {
    const auto run = test.search.failed_runs.find(std::string(condition.summary));
    // An injected crash would count as a program that the library has ended in time.
    if (run != test.search.failed_runs.end() && run->second && !ends_program(condition.id))
      notices.merge(notices_in(run->second->outcome.record));
  }
  return notices.empty() ? reports::LossNotice::not_applicable : *notices.begin();
}

TestReport without_bugs_of_servers(TestReport report) {
  const auto is_of_server = [](const Finding& one) { return is_bug_of_server(one.id); };
  if (std::erase_if(report.findings, is_of_server) > 0)
    report.gaps.push_back({GapKind::failed_server, "the server itself failed"});
  return report;
}

reports::LibraryCell cell_for_outcome(const Outcome& outcome) {
  reports::LibraryCell cell;
  const Verdict* const two = violation_of(outcome, "belief-exclusion");
  const Verdict* const lost = violation_of(outcome, "no-lost-update");
  const Verdict* const stuck = violation_of(outcome, "deadlock-freedom");
  cell.result = lost    ? LibraryResult::update_lost
                : two   ? LibraryResult::two_held
                : stuck ? LibraryResult::deadlock
                        : LibraryResult::excludes;
  const Verdict* const worst = two ? two : lost ? lost : stuck;
  if (worst) cell.sentence = worst->explanation;
  const std::set<reports::LossNotice> notices = notices_in(outcome.record);
  if (!notices.empty()) cell.notified = *notices.rbegin();
  return cell;
}

}  // namespace lockstep
