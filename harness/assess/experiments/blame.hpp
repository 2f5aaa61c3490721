#pragma once
// Decides by control runs which fault of a model's trial its failure needs.

#include "harness/assess/status/findings.hpp"
#include "harness/contained.hpp"

namespace lockstep::assess {

/// Sets the cause of a result that has a symptom, and renames a risk that does not need the fault
/// that it is named after. `known` is what earlier rounds have shown, which saves control runs.
void assign_blame(TrialResult& result, const Trial& trial, const KnownCauses& known,
                  const LockType& type, const Bounds& bounds);

}  // namespace lockstep::assess
