#pragma once
// The worker that a user deploys, as a lock to be judged.

#include <string_view>

namespace lockstep {

/// What stands for it where scenarios name their lock and workload; `command` says which it is.
constexpr std::string_view worker_lock = "program";

/// Makes scenarios with it known. Once, at the start of a program.
void add_worker_lock();

}  // namespace lockstep
