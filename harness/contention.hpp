#pragma once
// How much the clients of a run got in each other's way.

#include <cstdint>

#include "core/record.hpp"

namespace lockstep {

/// Grants of a lock that its last holder had lost before it was done with it.
std::uint64_t takeovers_in(const Record& record);

/// Whether locks were held, but no two clients or threads asked for or held the same one.
bool is_uncontended(const Record& record);

}  // namespace lockstep
