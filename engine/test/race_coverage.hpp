#pragma once
// Puts what the search for races has covered into the report.

#include "engine/test/race_test.hpp"

namespace lockstep {

/// Also adds the results of the saved races. The report must have its findings.
void report_races(const TestedRaces& races, const TestJob& job, const assess::Findings& findings,
                  TestReport& report);

}  // namespace lockstep
