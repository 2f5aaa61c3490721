#pragma once
// Sorts recorded requests into cases. The requests of a case have the same fields, send the same
// statements, and write values of the same origin, so each can stand for the others.

#include <string>
#include <vector>

#include "harness/directed/races/replay.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep {

/// The numbers in it are indices into the recording.
struct RequestCase {
  std::vector<std::size_t> members{};
  /// The members that differ from each other, with the most unlike ones first. Each has a value
  /// that those before it lack, such as another key in a header or the largest amount.
  std::vector<std::size_t> choices{};
};

struct ReplayedRecording {
  RecordedRequests requests{};
  std::vector<directed::ReplayedRequest> replayed{};  // one for each of `requests`
  deployment::Variables hidden{};                     // the values of their placeholders
  directed::NeedHints hints{};
};

/// The cases of the requests with these indices, in the order of their first members.
std::vector<RequestCase> cases_of(const ReplayedRecording& recording,
                                  const std::vector<std::size_t>& indices);

/// Whether the two requests used the same rows or keys in the replay, and one of them wrote.
bool have_met(const directed::ReplayedRequest& one, const directed::ReplayedRequest& other);

}  // namespace lockstep
