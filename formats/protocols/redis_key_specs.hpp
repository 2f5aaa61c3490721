#pragma once
// Finds the keys of a Redis command in the server's own description of it, for the commands that
// the table of redis_commands.cpp lacks.

#include "core/events.hpp"

namespace lockstep::protocols {

/// `commands` is the reply to COMMAND, in RESP2. The event stays as it is if that does not name all
/// of its keys. A write does not count as observed, because its values and TTL are not known.
void apply_key_specs(const Datum& commands, Event& event);

}  // namespace lockstep::protocols
