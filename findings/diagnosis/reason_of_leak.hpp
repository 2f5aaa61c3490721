#pragma once
// Explains the leaked permits of a real program.

#include "findings/diagnosis/blame.hpp"

namespace lockstep {

Reason leak_reason(const Outcome& outcome, const Failure& failure, const PermitLeak& leak);

}  // namespace lockstep
