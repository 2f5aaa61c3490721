#pragma once
// What units leave behind besides rows and keys, in the form in which data is compared.

#include <set>
#include <string>

#include "harness/directed/data_comparison.hpp"

namespace lockstep::directed {

/// The response headers in which the compared units pass on a value of a store, as an ETag may.
/// Most others name the replica or measure the time, so they differ without any race.
std::set<std::string> stored_headers_in(const Outcome& outcome);

/// The headers in which the response to any compared request differs between the two runs.
std::set<std::string> headers_differing_between(const Outcome& one, const Outcome& other);

/// The run's data, with those headers and the messages that the compared units have published. It
/// marks the last call that replaces each resource of a stub, because that one stays in effect.
Data effects_of(const Outcome& outcome, const std::set<std::string>& headers);

}  // namespace lockstep::directed
