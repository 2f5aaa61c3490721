#pragma once
// Finds the servers of the lock service in a record.

#include <string>
#include <vector>

#include "core/record.hpp"

namespace lockstep {

/// Returns the server names in start order, without monitors such as Redis Sentinels.
std::vector<std::string> servers_of(const Record& record);

/// Example: "3 of 5 servers must agree". Returns an empty string if the record shows fewer than two
/// servers.
std::string describe_quorum(const Record& record);

}  // namespace lockstep
