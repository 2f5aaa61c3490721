#pragma once
// Says why two holders are a bug although their faults would be a risk for any lock.

#include "findings/diagnosis/diagnosis.hpp"
#include "harness/assess/status/holder_conduct.hpp"

namespace lockstep {

/// Adds the rule to the cause, and replaces the fix, unless the diagnosis already names the
/// mistake.
void explain_misconduct(const assess::Misconduct& misconduct, const Outcome& run,
                        Diagnosis& diagnosis);

}  // namespace lockstep
