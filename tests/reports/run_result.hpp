#pragma once
// The report of a made-up run, which has no lock whose type could rate it.

#include "findings/run_facts.hpp"
#include "findings/test_report.hpp"

namespace lockstep {

/// Its finding is the risk of a pause, if the run has a violation.
inline TestReport result_for(const Outcome& outcome) {
  TestReport report{.subject = subject_of(outcome.scenario),
                    .runs = 1,
                    .can_accept_risks = false,
                    .verb = "run",
                    .checks = checks_of(outcome, {}),
                    .facts = facts_of(outcome)};
  if (const std::optional<Diagnosis> diagnosis = diagnose(outcome))
    report.findings.push_back({.id = "pause", .kind = FindingKind::risk, .diagnosis = *diagnosis});
  return report;
}

}  // namespace lockstep
