#pragma once
// Checks that an order fits its deployment.

#include "core/order.hpp"
#include "core/scenario.hpp"
#include "env/guests.hpp"
#include "programs/deployment/config/deployment.hpp"

namespace lockstep::deployment {

/// The order of these programs, or why it cannot be followed.
Result<Order> checked_order(const ProgramRun& programs, const Deployment& deployment,
                            const std::vector<Guests::Place>& replicas);

}  // namespace lockstep::deployment
