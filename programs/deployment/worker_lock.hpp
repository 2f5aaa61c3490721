#pragma once
// Registers a user's own program as a lock that Lockstep can test.

#include <string_view>

namespace lockstep {

/// The name of both the lock and the workload in a scenario. The setting `command` is the program.
constexpr std::string_view worker_lock = "program";

/// Registers that lock and workload. Call it once, at the start of main.
void add_worker_lock();

}  // namespace lockstep
