#pragma once
// Compares the replay of each request with its recording.

#include <cstdint>
#include <string>
#include <vector>

#include "findings/gap.hpp"
#include "harness/directed/races/replayed_request.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"

namespace lockstep {

struct ReplayDifference {
  enum class Kind : std::uint8_t {
    none,
    status,     // or the target of a redirect, or the type of the content
    response,   // with the same status
    unrecorded  // It changed nothing, and the recording lacks the response that would explain that.
  };

  Kind kind = Kind::none;
  std::string text{};  // what the replay got: "404 instead of 200"

  explicit operator bool() const { return kind != Kind::none; }
};

/// One for each of `replayed`, which may end before `requests` does.
std::vector<ReplayDifference> differences_of(
    const RecordedRequests& requests, const std::vector<directed::ReplayedRequest>& replayed);

/// What the replay's response said, such as `saying "name is taken"`. It may be empty.
std::string evidence_of(const ReplayDifference& difference, const RecordedRequest& request,
                        const directed::ReplayedRequest& replayed);

/// Why a request with this difference was not tested.
Gap obstacle_of(const ReplayDifference& difference, const RecordedRequest& request,
                bool is_of_visit);

}  // namespace lockstep
