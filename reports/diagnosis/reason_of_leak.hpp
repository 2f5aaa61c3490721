#pragma once
// Explains the leaked permits of a real program.

#include "reports/diagnosis/blame.hpp"

namespace lockstep::reports {

Reason leak_reason(const Outcome& outcome, const Failure& failure, const PermitLeak& leak);

}  // namespace lockstep::reports
