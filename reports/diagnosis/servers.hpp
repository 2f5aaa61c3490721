#pragma once
// The servers of the lock service, and how many of them a grant takes.

#include <string>
#include <vector>

#include "core/record.hpp"

namespace lockstep::reports {

/// By name, in the order in which they began. Those that only watch the others, as Sentinels do,
/// are none.
std::vector<std::string> servers_of(const Record& record);

/// "3 of 5 servers must agree"; empty: there is one, or nobody told.
std::string agreement_of(const Record& record);

}  // namespace lockstep::reports
