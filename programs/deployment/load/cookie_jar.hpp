#pragma once
// The cookies of one visitor (RFC 6265, sections 5.1.4 to 5.4). All replicas count as one site, so
// Domain and Secure are ignored. A jar is a list of variables in the order of their creation. The
// name of each is that of its cookie, and includes the cookie's path unless that is "/".

#include <string_view>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// `headers` are those of the response to `target`, and `now` is the time since 1970.
void keep_cookies(const Variables& headers, std::string_view target, Duration now, Variables& jar);

/// The names and values that a request to this target gets. Those with longer paths come first.
Variables cookies_for(const Variables& jar, std::string_view target);

}  // namespace lockstep::deployment
