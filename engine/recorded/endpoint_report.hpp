#pragma once
// Adds to a report the problems of the recordings, and the coverage of each endpoint.

#include "engine/test/test_job.hpp"
#include "findings/test_report.hpp"
#include "harness/assess/status/findings.hpp"
#include "harness/directed/races/race_search.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep {

/// The first reason against a pass that is known before the search.
std::optional<Gap> problem_of_recording(const RecordingNotes& notes);

/// Adds an entry for each recorded request. One that writes holds only if its endpoint was raced.
void settle_requests(const RecordingNotes& notes, const directed::RaceResult& races, bool is_shard,
                     TestLedger& ledger);

/// An endpoint counts as raced if any of its cases was. This objects to each case whose request has
/// not written in the search. `deployment` has the chosen requests as its loads.
void note_lost_writers(const RecordingNotes& notes, const deployment::Deployment& deployment,
                       const directed::RaceResult& races, TestLedger& ledger);

void report_endpoints(const TestJob& job, const assess::Findings& findings,
                      const directed::RaceResult& races, TestReport& report);

}  // namespace lockstep
