#pragma once
// The names that Redis 7.0 knows and the simulated server does not implement. They distinguish a
// gap in the simulation, which ends a run as UNKNOWN, from a name that Redis rejects too.
// tests/conformance/redis/ compares them with the lists of a real server.

#include <optional>
#include <string>
#include <vector>

#include "backends/redis/words.hpp"

namespace lockstep::redis {

/// "SORT" or "CLIENT PAUSE", if `words` name such a command.
std::optional<std::string> unsupported_command(const Words& words);

/// Commands and subcommands in lowercase: "sort", "client|pause".
std::vector<std::string> unsupported_commands();

/// Configuration parameters, apart from those that every `Config` lists.
std::vector<std::string> unsupported_parameters();

}  // namespace lockstep::redis
