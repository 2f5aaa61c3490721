#pragma once
// Requests that Lockstep cannot tell apart share their points, so a fault may never come between
// two of them. The report lists them under "Not tested".

#include <set>
#include <string>

#include "core/record.hpp"

namespace lockstep::assess {

/// A noun phrase for each server that gets such requests. The record must have events.
std::set<std::string> indistinct_requests(const Record& record);

}  // namespace lockstep::assess
