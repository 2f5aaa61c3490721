#pragma once
// A fault as a person tells it who does not think in links.

#include <string>

#include "core/outcome.hpp"

namespace lockstep::reports {

/// "messages from client-1 to redis-1 came up to 11 s late": a clause, in the past.
std::string in_plain_words(const Outcome& outcome, const FaultSpan& fault);

/// A clause as the beginning of a sentence. A name stays as it is.
std::string begun(std::string clause);

}  // namespace lockstep::reports
