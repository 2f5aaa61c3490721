#pragma once
// Adds a load to a deployment for each recorded request.

#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// Without `recorded`, the loads are all requests of the HAR
/// files, and the tests become commands. The deployment must have its other secrets.
Result<void> add_recorded_loads(const SharedLoads& recorded, Deployment& deployment);

/// The name under which a sender keeps the value of a link.
std::string variable_of(const ResponseLink& link);

RecordedRequests recorded_requests_of(const Deployment& deployment);

}  // namespace lockstep::deployment
