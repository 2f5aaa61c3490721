#pragma once
// Keeps all that a visitor has entered out of scenarios. No name and no format decides what is a
// secret: a piece of a request stays only if it is known to be harmless, and the HAR file has the
// rest. docs/recorded-loads.md lists what is harmless.

#include <functional>
#include <string>

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// The pieces of the requests that are not harmless, with names such as HAR_LOGIN_USER.
Variables entered_values_of(const RecordedRequests& requests);

/// Puts {entered:NAME} in place of each such piece of the requests that come from HAR files. They
/// may be copies and variants of the recorded ones. `deployment` must have read those files.
RecordedLoads sealed(RecordedLoads loads, const Deployment& deployment);

/// For a message from a run whose requests were not sealed.
std::string without_entered_values(const std::string& text, const Deployment& deployment);

/// Restores the texts of a sealed request.
void unseal(RecordedRequest& request,
            const std::function<std::string(const std::string& name)>& value_of);

/// The values of unsealed requests that Lockstep has derived from recorded ones, with names.
Variables variants_in(const RecordedRequests& requests, const Deployment& deployment);

}  // namespace lockstep::deployment
