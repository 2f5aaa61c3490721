// The status of a test, from findings that are written by hand.
#include "harness/assess/status/gaps.hpp"

#include <gmock/gmock.h>

#include "harness/assess/status/comparison_gaps.hpp"
#include "harness/assess/status/obligations.hpp"
#include "tests/harness/directed/fake_application.hpp"

namespace lockstep::assess {
namespace {

using testing::ElementsAre;

/// A whole test of an application that has observed all that a pass needs.
class CompleteSearch : public testing::Test {
 protected:
  CompleteSearch() {
    findings.runs = 10;
    findings.planned = findings.tested = {conditions::contention, conditions::short_pause};
    findings.points["point: app sends SET"] = {2, 2};
    findings.saw_contention = findings.reached_limit = findings.has_all_rounds = true;
    findings.locks.by_family["job"] = {.is_shared = true, .reached_limit = true};
    findings.evidence = {.loads = {{.name = "POST /", .has_succeeded = true}},
                         .has_changed_checked_data = true,
                         .has_invariants = true,
                         .has_visible_store = true};
  }

  std::vector<Obligation> obligations() const {
    std::vector<Obligation> all = load_obligations(findings, scope);
    std::ranges::move(lock_obligations(findings, scope), std::back_inserter(all));
    if (const std::optional<Obligation> runs = run_obligation(findings, scope))
      all.push_back(*runs);
    return all;
  }
  std::vector<std::string> untested() const {
    std::vector<std::string> names;
    for (const Obligation& one : obligations()) {
      if (one.obstacle) names.push_back(one.name);
    }
    return names;
  }
  /// In the order of the report.
  std::vector<Gap> gaps() const {
    std::vector<Gap> all;
    if (const std::optional<Gap> gap = missing_evidence(findings, scope)) all.push_back(*gap);
    for (const Obligation& one : obligations()) {
      if (one.obstacle) all.push_back(*one.obstacle);
    }
    return all;
  }
  /// The identifier of the first gap, or "none".
  std::string gap() const {
    return std::string(gaps().empty() ? "none" : gap_type(gaps().front().kind).name);
  }
  TestStatus status_with_risk() const { return status_of(FindingKind::risk, gaps()); }

  Findings findings;
  SearchScope scope{.is_program = true};
};

TEST_F(CompleteSearch, HasNoGap) {
  EXPECT_EQ(gap(), "none");
  EXPECT_TRUE(could_show_fix(findings, scope));
}

TEST_F(CompleteSearch, EachMissingObservationForbidsAPass) {
  using Change = void (*)(Findings&);
  const std::pair<std::string, Change> rows[] = {
      {"not-repeatable", [](Findings& one) { one.divergence = "at event 7"; }},
      {"no-hold", [](Findings& one) { one.tested.clear(); }},
      {"early-program-error", [](Findings& one) { one.tested.clear(), one.excused_error = "x"; }},
      {"unchecked-runs", [](Findings& one) { one.tested.clear(), one.obstacle = "x"; }},
      {"unchecked-runs", [](Findings& one) { one.tested.pop_back(), one.obstacle = "x"; }},
      {"out-of-time", [](Findings& one) { one.was_stopped = true, one.missing_runs = 1; }},
      {"failed-load", [](Findings& one) { one.evidence.loads.emplace_back(); }},
      {"unknown-lock-command", [](Findings& one) { one.evidence.unreadable_lock_command = "X"; }},
      {"invisible-store", [](Findings& one) { one.evidence.has_visible_store = false; }},
      {"unchanged-data", [](Findings& one) { one.evidence.has_changed_checked_data = false; }},
      {"no-competition", [](Findings& one) { one.saw_contention = false; }},
      {"no-shared-lock",
       [](Findings& one) { one.saw_contention = one.evidence.has_invariants = false; }},
      {"limit-not-reached", [](Findings& one) { one.reached_limit = false; }},
      {"no-points", [](Findings& one) { one.points.clear(); }},
      {"possible-deadlock", [](Findings& one) { one.stall = "x"; }},
      {"no-rival", [](Findings& one) { --one.points.begin()->second.made, one.unmet = "x"; }},
      {"unmade-trial", [](Findings& one) { --one.points.begin()->second.made; }},
      {"unmade-trial", [](Findings& one) { one.tested.pop_back(); }},
      {"unmade-trial", [](Findings& one) { one.missing_runs = 1; }},
      {"unmade-trial", [](Findings& one) { one.has_all_rounds = false; }}};
  const Findings complete = findings;
  for (const auto& [expected, change] : rows) {
    change(findings = complete);
    EXPECT_EQ(gap(), expected);
  }
}

TEST_F(CompleteSearch, ABugNeedsNoFurtherEvidenceUnlessItsInvariantIsInDoubt) {
  findings.saw_contention = false;
  findings.list.push_back({{FindingKind::bug, "data-damage", "invariants"}, {}});
  EXPECT_FALSE(missing_evidence(findings, scope).has_value());
  scope.doubtful_check = InvariantResult{.name = "always false"};
  EXPECT_EQ(gap(), "doubtful-invariant");
  EXPECT_FALSE(could_show_fix(findings, scope));
}

TEST_F(CompleteSearch, AStopMattersOnlyBeforeTheLastNeededTrial) {
  findings.was_stopped = scope.was_interrupted = true;
  EXPECT_EQ(gap(), "none");
  findings.tested.pop_back();
  EXPECT_EQ(gap(), "interrupted");
}

TEST_F(CompleteSearch, AWaivedFaultAndOneThatAModelRulesOutAreNotNeeded) {
  findings.tested.pop_back();
  findings.locks = {};
  scope.is_program = false;
  EXPECT_EQ(gap(), "none");
  scope.is_program = true;
  findings.waived = {conditions::short_pause};
  EXPECT_EQ(gap(), "none");
}

TEST_F(CompleteSearch, ARequestedFaultNeedsATrialUnlessAnotherShardMayHaveIt) {
  scope.selection = {.is_all = false, .risks = {FaultId::sql_error}};
  scope.faults = {{"sql-error", scope.selection}};
  EXPECT_EQ(gap(), "unplanned-fault");
  scope.is_shard = true;
  EXPECT_EQ(gap(), "none");
}

TEST_F(CompleteSearch, ARiskStandsAfterAnEarlyEndButNotWithoutCompetition) {
  findings.saw_contention = false;
  EXPECT_EQ(status_with_risk(), TestStatus::unknown);
  findings.was_stopped = true;
  findings.missing_runs = 1;
  EXPECT_EQ(status_with_risk(), TestStatus::risk);
}

TEST_F(CompleteSearch, ASavedRunNeedsAResultAndDataThatChanged) {
  scope.has_only_saved_runs = true;
  findings.tested.clear();
  EXPECT_EQ(gap(), "none");
  findings.evidence.has_changed_checked_data = false;
  EXPECT_EQ(gap(), "unchanged-data");
  EXPECT_FALSE(could_show_fix(findings, scope));
  findings.obstacle = "x";
  EXPECT_EQ(gap(), "unchecked-runs");
}

TEST_F(CompleteSearch, TheComparisonReplacesAMissingCheckButNoFaultAndNoLoad) {
  findings.tested.clear();
  findings.obstacle = "nothing to check";
  scope.relies_on_comparison = true;
  EXPECT_EQ(gap(), "none");
  scope.selection = {.is_all = false, .risks = {FaultId::client_crash}};
  EXPECT_EQ(gap(), "unchecked-runs");
  findings.evidence.loads.emplace_back();
  EXPECT_EQ(gap(), "failed-load");
  EXPECT_EQ(status_with_risk(), TestStatus::risk);
}

TEST_F(CompleteSearch, WhatCannotBeReadIsListedAlsoIfOnlyTheComparisonRuns) {
  const auto plan = plan_for_programs({.base = tests::FakeApplication::scenario(), .faults = {}});
  findings.evidence.unreadable = {"requests to queue"};
  for (const bool relies_on_comparison : {false, true}) {
    scope.relies_on_comparison = relies_on_comparison;
    EXPECT_THAT(untested_parts(*plan, findings, scope),
                testing::Contains(Gap{GapKind::not_tested, "requests to queue"}));
  }
}

TEST_F(CompleteSearch, EachLoadMustSucceedEvenIfAnotherHasItsName) {
  findings.evidence.loads.push_back({.name = "POST /"});
  findings.evidence.loads.push_back({.name = "./send.sh"});
  EXPECT_THAT(untested(), ElementsAre("POST / (load 2)", "./send.sh", "job"));
}

TEST_F(CompleteSearch, ARecordingNeedsOneRequestThatSucceedsUnderFaults) {
  findings.evidence.loads = {{.name = "visit.har", .kind = LoadEvidence::Kind::recording},
                             {.name = "POST /", .kind = LoadEvidence::Kind::recorded}};
  EXPECT_THAT(untested(), ElementsAre("visit.har"));
  findings.evidence.loads.back().has_succeeded = true;
  EXPECT_THAT(untested(), ElementsAre());
}

TEST_F(CompleteSearch, OneContendedLockDoesNotStandForAnother) {
  LockEvidence& report = findings.locks.by_family["report"] = {.reached_limit = true};
  EXPECT_THAT(untested(), ElementsAre("report"));
  EXPECT_EQ(status_with_risk(), TestStatus::risk);
  report.is_handed_out = true;
  EXPECT_THAT(untested(), ElementsAre());
  report.is_private = true;
  EXPECT_THAT(untested(), ElementsAre("report"));
  scope.relies_on_comparison = true;
  EXPECT_THAT(untested(), ElementsAre());
}

TEST_F(CompleteSearch, EachOfSeveralReportedLocksNeedsItsOwnFaults) {
  const LockEvidence lock{.is_reported = true, .is_shared = true, .reached_limit = true};
  findings.locks.by_family = {{"mail", lock}};
  EXPECT_THAT(untested(), ElementsAre());
  findings.locks.by_family = {{"mail", lock}, {"report", lock}};
  findings.locks.by_family["mail"].has_trials = true;
  EXPECT_THAT(untested(), ElementsAre("report"));
}

TEST_F(CompleteSearch, AnAbandonedKeyCountsOnlyIfALockUsesIt) {
  findings.locks.by_family["job"].keys = {"lock:?"};
  findings.locks.abandoned_keys = {"seen:4"};
  EXPECT_EQ(gap(), "none");
  findings.locks.abandoned_keys.insert("lock:4");
  EXPECT_EQ(gap(), "possible-deadlock");
}

TEST_F(CompleteSearch, OnlyRunsWithAResultCountAsRequestedRuns) {
  scope.requested_runs = findings.runs;
  EXPECT_EQ(gap(), "none");
  findings.unchecked_runs = 1;
  EXPECT_EQ(gap(), "missing-runs");
  scope.experiments = 1;
  EXPECT_EQ(gap(), "none");
}

TEST_F(CompleteSearch, AShardNeedsItsShareOfTheRequestedRuns) {
  scope.is_shard = true;
  scope.requested_runs = findings.finished_trials = 30;
  EXPECT_EQ(gap(), "none");
  findings.finished_trials = 20;
  findings.was_stopped = true;
  EXPECT_EQ(gap(), "missing-runs");
}

TEST(Status, FollowsFromTheWorstFindingAndTheStrongestGap) {
  const Gap listed{GapKind::not_tested};
  const Gap late{GapKind::out_of_time};
  const Gap basic{GapKind::no_competition};
  const auto statuses_with = [](const std::vector<Gap>& gaps) {
    return std::array{status_of(FindingKind::bug, gaps), status_of(FindingKind::risk, gaps),
                      status_of(std::nullopt, gaps)};
  };
  using enum TestStatus;
  EXPECT_THAT(statuses_with({listed}), ElementsAre(bug, risk, pass));
  EXPECT_THAT(statuses_with({listed, late}), ElementsAre(bug, risk, unknown));
  EXPECT_THAT(statuses_with({late, basic}), ElementsAre(bug, unknown, unknown));
}

std::vector<GapKind> reasons_against_pass(const directed::RaceResult& result,
                                          const ComparisonScope& scope = {}) {
  std::vector<GapKind> kinds;
  for (const Gap& gap : comparison_gaps(result, scope)) {
    if (gap.forbids_pass()) kinds.push_back(gap.kind);
  }
  return kinds;
}

TEST(ComparisonGaps, APassNeedsAFinishedComparisonOfEveryWrittenStore) {
  EXPECT_THAT(reasons_against_pass({.experiments = 3, .not_compared = {"a.time"}}), ElementsAre());
  EXPECT_THAT(reasons_against_pass({.experiments = 3, .unread_stores = {"bank.db"}}),
              ElementsAre(GapKind::uncompared_store));
  EXPECT_THAT(reasons_against_pass({.experiments = 3, .was_cut_short = true}),
              ElementsAre(GapKind::out_of_time));
  EXPECT_THAT(reasons_against_pass({.obstacle = "x"}), ElementsAre(GapKind::uncompared_requests));
}

TEST(ComparisonGaps, ASearchWithoutAPlanForbidsAPassWithInvariantsToo) {
  const ComparisonScope with_invariants{.compares_data = false};
  EXPECT_THAT(reasons_against_pass({.obstacle = "x"}, with_invariants),
              ElementsAre(GapKind::uncompared_requests));
  EXPECT_THAT(reasons_against_pass({.was_cut_short = true}, with_invariants),
              ElementsAre(GapKind::out_of_time));
  EXPECT_THAT(reasons_against_pass({.unread_stores = {"bank.db"}}, with_invariants), ElementsAre());
}

TEST(ComparisonGaps, RequestsThatChangeNothingCannotPassWithoutAnotherCheck) {
  EXPECT_THAT(reasons_against_pass({.has_compared_data = false}, {.is_only_check = true}),
              ElementsAre(GapKind::uncompared_requests));
  EXPECT_THAT(reasons_against_pass({.has_compared_data = false}), ElementsAre());
}

TEST(ComparisonGaps, TheComparisonIsNeededOnlyIfTheRunLacksNothingButACheck) {
  Outcome run;
  run.record.application.requests.emplace_back();
  Findings findings;
  findings.obstacle = run.gave_up = "any words";
  findings.first_run = std::make_shared<Outcome>(run);
  EXPECT_FALSE(needs_comparison(findings));
  run.gave_up_because = GiveUpReason::nothing_to_check;
  findings.first_run = std::make_shared<Outcome>(run);
  EXPECT_TRUE(needs_comparison(findings));
}

}  // namespace
}  // namespace lockstep::assess
