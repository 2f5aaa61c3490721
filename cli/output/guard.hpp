#pragma once
// Compares the files that a command reads with those that it would write, before it starts.

#include "cli/requests.hpp"
#include "cli/support/complaint.hpp"

namespace lockstep {

/// Refuses a command whose `--export`, `--junit` or `playground -o` names one of its own inputs or
/// a file of the user's.
Checked<void> check_nothing_is_lost(const Request& request);

}  // namespace lockstep
