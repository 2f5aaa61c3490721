#pragma once
// Reads a table with one row per hold, with the meanings that the user gives to its columns.

#include <span>
#include <string_view>

#include "formats/logs/lock_event.hpp"
#include "formats/logs/records/user_fields.hpp"

namespace lockstep {

LockLog read_hold_table_with_fields(std::string_view text, std::span<const UserField> fields);

}  // namespace lockstep
