#pragma once
// Guesses which earlier requests a recorded one needs, so that few experiments can confirm it.

#include "harness/directed/races/replay.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"

namespace lockstep {

/// `replayed` has one item for each request.
directed::NeedHints need_hints_of(const RecordedRequests& requests,
                                  const std::vector<directed::ReplayedRequest>& replayed,
                                  const directed::RequestHistory& history);

}  // namespace lockstep
