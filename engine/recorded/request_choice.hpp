#pragma once
// Chooses the recorded requests that are raced: some of each case, with the requests that they
// need. Every request gets a result in the ledger, or waits for that of its case.

#include "engine/recorded/recording_notes.hpp"
#include "engine/test/test_progress.hpp"
#include "harness/directed/races/replay.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep {

/// "POST /orders (request 12)", with its load if the test has several recordings.
LedgerKey ledger_key_of(const RecordedRequest& request, const deployment::Deployment& deployment);

/// Gives each request an entry as not tested.
void note_unreplayed(const RecordedRequests& all, const deployment::Deployment& deployment,
                     RecordingNotes& notes);

/// `all` must not be empty. The result has the same first number.
RecordedRequests chosen_requests(const RecordedRequests& all,
                                 const deployment::Deployment& deployment, directed::Replay& replay,
                                 TestProgress& progress, RecordingNotes& notes);

}  // namespace lockstep
