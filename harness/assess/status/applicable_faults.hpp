#pragma once
// Which faults could happen to a target at all. Only those are gaps if a test leaves them out.

#include "core/scenario.hpp"
#include "findings/fault_table.hpp"
#include "harness/assess/status/data_evidence.hpp"

namespace lockstep::assess {

/// The parts of a target that only some faults affect. A part counts as present if that is unknown.
struct TargetParts {
  bool has_sql = true;
  bool has_redis = true;
  bool has_http = true;
  bool has_network = true;
  bool has_server = true;
  bool has_disk = true;
  bool has_linked_servers = true;  // They talk to each other.
  bool has_cluster = true;
  bool has_renewal = true;
};

/// A model declares its parts, and the runs of real programs show theirs.
TargetParts parts_of(const Scenario& base, const TestEvidence& evidence);

bool could_apply(FaultId fault, const TargetParts& parts);

}  // namespace lockstep::assess
