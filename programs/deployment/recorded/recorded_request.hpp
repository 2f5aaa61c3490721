#pragma once
// Operations on the requests of a HAR file or of a team's tests.

#include <string>
#include <string_view>

#include "core/recorded_request.hpp"
#include "core/result.hpp"

namespace lockstep::deployment {

/// "/orders/*/*" tells a redirect to an order from one to the login, whatever its ID is.
std::string shape_of_location(std::string_view url);

/// Numbers the requests from `first` on, and drops their needs and links to any that are missing.
RecordedRequests renumbered(RecordedRequests requests, std::size_t first);

}  // namespace lockstep::deployment
