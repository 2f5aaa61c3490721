#pragma once
// Turns a statement that a team's tests have sent to a store into a request that can be replayed.

#include <string>
#include <vector>

#include "core/events.hpp"
#include "programs/deployment/config/deployment.hpp"
#include "programs/deployment/recorded/exchange.hpp"

namespace lockstep::deployment {

Exchange exchange_of_statement(const Event& event);

/// Tests that call the application in their own process may build a database of their own. Their
/// rows belong into the application's, which has its tables already. A statement that only builds
/// the schema gets no method.
Exchange exchange_in_prepared_database(const Event& event, const NodeGroup& service);

/// The body of the response to a recorded statement.
std::string rows_as_json(const std::vector<std::vector<Datum>>& rows);

}  // namespace lockstep::deployment
