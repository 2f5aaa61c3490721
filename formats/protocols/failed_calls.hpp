#pragma once
// Changes the bytes of a call so that it fails. A SQL statement really fails on its server, so that
// its transaction is in the state that the error implies.

#include <cstddef>
#include <string>

#include "core/call_failure.hpp"
#include "core/events.hpp"

namespace lockstep::protocols {

/// Makes the server reject a statement without executing it. `skipped` statements come before it in
/// these bytes. Returns false, and changes nothing, if the bytes are not whole messages.
bool spoil_statement(Protocol protocol, std::size_t skipped, std::string& request);

/// Replaces the server's complaint about a spoiled statement by the error of that failure. Returns
/// false if these bytes do not have it.
bool replace_sql_error(Protocol protocol, CallFailure failure, std::string& reply);

/// Sends the first request in these bytes to a subject without subscribers. The server then answers
/// "503 no responders", as it does while a stream has no leader. Returns false if there is none.
bool spoil_nats_request(std::string& bytes);

/// What a gateway answers if its upstream server is too slow.
std::string gateway_timeout_response();

}  // namespace lockstep::protocols
