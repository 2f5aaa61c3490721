#pragma once
// What a recording has, or once had, that a test cannot send. Each of these forbids a pass.

#include "core/scenario.hpp"
#include "engine/recorded/recording_notes.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep {

/// Gives each request an entry in the ledger, which only the `skip` of its load excuses. `load` is
/// an index. A request to an origin that another load takes from the same file is that load's.
void note_unsent_requests(const UnsentRequests& unsent, const deployment::Deployment& deployment,
                          std::size_t load, RecordingNotes& notes);

/// A saved finding may pass only because it had to send made-up values.
void note_missing_values(const std::string& finding, const Scenario& scenario,
                         RecordingNotes& notes);

}  // namespace lockstep
