#pragma once
// Says why two holders are a bug although their faults would be a risk for any lock.

#include "harness/assess/status/holder_conduct.hpp"
#include "reports/diagnosis/diagnosis.hpp"

namespace lockstep {

/// Adds the rule to the cause, and replaces the fix, unless the diagnosis already names the
/// mistake.
void explain_misconduct(const assess::Misconduct& misconduct, const Outcome& run,
                        reports::Diagnosis& diagnosis);

}  // namespace lockstep
