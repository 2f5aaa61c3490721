#pragma once
// Finds the HTTP request or the job that each event belongs to.

#include "core/events.hpp"

namespace lockstep::events {

/// Sets Event::unit and Event::attribution. An event keeps Attribution::none if its process was
/// working on several things, and neither its thread nor its transaction says on which.
void attribute_to_units(EventLog& log);

}  // namespace lockstep::events
