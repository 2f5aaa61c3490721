#pragma once
// Decides whether a response is an error that has the status of a success. The text of an error is
// the program's own: it neither comes from the data nor varies between two replays.

#include <cstdint>

#include "formats/text/response_terms.hpp"

namespace lockstep::directed {

struct ReplayedResponse {
  ResponseTerms terms{};
  ResponseTerms stored{};    // those that its request has sent to a store, or got from one
  ResponseTerms prepared{};  // those of them that were in the data before the first request
  ResponseTerms varying{};   // those that a replay with another seed did not have
};

/// The less a request has shown that it did its work, the more its response must show.
enum class ResponseRole : std::uint8_t {
  page,           // of a GET or HEAD request
  after_change,   // of another request, which has changed data
  without_change  // of another request, which has not
};

bool is_like_recorded(const ReplayedResponse& now, const ResponseTerms& recorded,
                      ResponseRole role);

/// For a writer in a state with less data, whose response may have less too.
bool says_nothing_new(const ReplayedResponse& now, const ReplayedResponse& earlier);

}  // namespace lockstep::directed
