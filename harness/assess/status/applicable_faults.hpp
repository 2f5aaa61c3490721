#pragma once
// Which faults could happen to a target at all. Only those are gaps if a test leaves them out.

#include "core/fault_table.hpp"
#include "core/scenario.hpp"
#include "harness/assess/status/data_evidence.hpp"

namespace lockstep::assess {

/// A model declares its parts, and the runs of real programs show theirs.
TargetParts parts_of(const Scenario& base, const TestEvidence& evidence);

bool could_apply(FaultId fault, const TargetParts& parts);

}  // namespace lockstep::assess
