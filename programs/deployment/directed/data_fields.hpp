#pragma once
// Turns the text of a row, a value or a body into the fields that are compared.

#include <string>

#include "core/unit_log.hpp"

namespace lockstep::deployment {

/// Each part of a JSON value is a field of its own, so that one timestamp does not hide the other
/// parts. Numbers keep all their digits, and an empty object or array is a value.
void add_data_field(DataItem& item, const std::string& name, const std::string& text);

/// Replaces the dates with a time, and the numbers of seconds or their fractions since 1970, that
/// lie in this period.
void mark_current_times(std::string& text, WallTime from, WallTime to);

}  // namespace lockstep::deployment
