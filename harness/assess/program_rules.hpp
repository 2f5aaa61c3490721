#pragma once
// What a correct real program may do. A program declares no guarantees, so these rules use only
// what the run shows, and blame the program only if no lease could explain the failure.

#include "core/outcome.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// Whether the two holders of `overlap` are a consequence of the lock's design.
bool overlap_is_allowed(const Outcome& outcome, const Verdict& overlap, const Trial& trial,
                        Allowance allowance, const LockType& type);

/// Whether the run has faults, and none of them targeted a server or one of the two holders.
bool holders_were_unaffected(const Outcome& outcome, const Verdict& overlap);

/// Whether a client died of an error that the trial does not excuse, or never ran again.
bool program_crashed(const Outcome& outcome, const Trial& trial, Allowance allowance,
                     const LockType& type);

/// Whether a replica of a deployment went on working after its grant had ended in that way.
bool lost_a_grant(const Outcome& outcome, GrantLoss loss);

}  // namespace lockstep::assess
