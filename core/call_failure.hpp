#pragma once
// The ways in which a fault can make a real program's next call fail.

#include <cstdint>

namespace lockstep {

enum class CallFailure : std::uint8_t {
  sql_conflict,   // The statement loses a conflict with another transaction, and has no effect.
  sql_timeout,    // The statement is canceled, and has no effect.
  no_responders,  // Nobody receives the request to NATS.
  http_error      // The server handles the request, but the client gets a gateway's error.
};

}  // namespace lockstep
