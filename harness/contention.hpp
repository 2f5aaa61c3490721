#pragma once
// Measures how much the clients of a run competed for locks.

#include <cstdint>

#include "core/record.hpp"

namespace lockstep {

/// Counts the grants of a lock whose previous holder had lost it before finishing its work.
std::uint64_t takeovers_in(const Record& record);

/// Whether locks were held, but no two clients or threads asked for or held the same one.
bool is_uncontended(const Record& record);

}  // namespace lockstep
