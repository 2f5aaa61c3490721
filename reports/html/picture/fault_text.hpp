#pragma once
// Describes faults in terms of nodes and messages instead of network links.

#include <string>

#include "core/outcome.hpp"

namespace lockstep::reports {

/// Returns a clause in the past tense: "messages from client-1 to redis-1 came up to 11 s late".
std::string describe_fault(const Outcome& outcome, const FaultSpan& fault);

/// Capitalizes a clause that starts with a known ordinary word. Node names keep their case.
std::string sentence_case(std::string clause);

}  // namespace lockstep::reports
