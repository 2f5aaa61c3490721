// The status that follows from the counts of a sweep.
#include "engine/sweep/sweep_report.hpp"

#include <gmock/gmock.h>

#include <sstream>

#include "cli/output/terminal_observer.hpp"
#include "engine/sweep/sweep_findings.hpp"
#include "harness/run.hpp"

namespace lockstep {
namespace {

FinishedSweep five_passing_runs() {
  FinishedSweep sweep;
  fill_defaults(sweep.options.base);
  sweep.result.runs = sweep.result.holds = 5;
  sweep.result.properties = {{"belief-exclusion", {.holds = 5, .claimed = true}}};
  return sweep;
}

TestStatus status_of_counts(const FinishedSweep& sweep) {
  return status_of(report_of_sweep(sweep, {}));
}

TEST(SweepReport, ALockThatNobodyEverHeldIsNoPass) {
  FinishedSweep sweep = five_passing_runs();
  EXPECT_EQ(status_of_counts(sweep), TestStatus::pass);
  sweep.result.holds = 0;
  EXPECT_EQ(main_gap_of(report_of_sweep(sweep, {})).kind, GapKind::no_hold);
  EXPECT_EQ(checks_of(sweep).front().result, CheckResult::unknown);
}

TEST(SweepReport, OneInconclusiveRunIsNoPassIfItHadTheGuarantee) {
  FinishedSweep sweep = five_passing_runs();
  sweep.result.properties.push_back({"linearizable", {.holds = 4, .unknown = 1, .claimed = true}});
  EXPECT_EQ(status_of_counts(sweep), TestStatus::pass);
  sweep.result.properties.back().second.open = 1;
  EXPECT_EQ(status_of_counts(sweep), TestStatus::unknown);
}

TEST(SweepReport, ACountedViolationFailsEvenIfNoRunRepeatsIt) {
  FinishedSweep sweep = five_passing_runs();
  sweep.result.properties.push_back(
      {"no-lost-update", {.holds = 4, .violated = 1, .first_seed = 3}});
  sweep.result.properties.back().second.tried = 5;
  std::ostringstream out;
  Terminal terminal{out, out};
  TerminalObserver observer(terminal);
  const TestReport report = investigate(sweep, {}, observer).report;
  EXPECT_EQ(status_of(report), TestStatus::bug);
  EXPECT_EQ(report.findings.at(0).seed, 3U);
}

}  // namespace
}  // namespace lockstep
