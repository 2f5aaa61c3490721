#pragma once
// A line that a program printed, as an event.

#include <string_view>

#include "core/events.hpp"

namespace lockstep::protocols {

/// The event's shape is what the program says in its own words: the line, or what follows the JSON
/// of a line of the worker protocol. Its result is an error if those words look like one.
Event output_event(std::string_view line, bool is_worker_protocol);

/// Whether the error says that a module or shared library is not installed.
bool reports_missing_dependency(std::string_view error);

}  // namespace lockstep::protocols
