#pragma once
// Names the endpoint of each recorded request, by what its replay did with the request's values.

#include "harness/directed/races/replay.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"

namespace lockstep {

/// `replayed` has one item for each request.
void name_requests(RecordedRequests& requests,
                   const std::vector<directed::ReplayedRequest>& replayed);

}  // namespace lockstep
