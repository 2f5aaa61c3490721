#pragma once
// Decides which recorded requests can be sent again. Each of the others is noted with its reason.

#include <string_view>

#include "programs/deployment/recorded/exchange.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"

namespace lockstep::deployment {

/// Whether the target ends as the name of an image, a script or a font does.
bool names_static_file(std::string_view target);
/// Such a request may write anyway, so this decides only how much is spent on it.
bool looks_static(const Exchange& exchange);

UnsentRequest unsent_request(const Exchange& exchange, UnsentRequest::Reason reason);

/// Removes the streams, the requests with too large a body, and those beyond the limit. Of the
/// latter, static files go first.
UnsentRequests take_unsent(Exchanges& exchanges);

/// Removes the repeats of a static file that got the same answer each time. Returns their number.
std::size_t drop_repeated_files(Exchanges& exchanges);

}  // namespace lockstep::deployment
