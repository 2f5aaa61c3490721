#pragma once
// Explains the failures of a cluster by its changes of leader, and quotes the servers' own logs.

#include <optional>

#include "findings/diagnosis/failure.hpp"

namespace lockstep {

/// `next` replaced `old`, which was the group's leader before it.
struct LeaderChange {
  const LedSpan* old = nullptr;
  const LedSpan* next = nullptr;
};
/// The first election of another server in [from, to].
std::optional<LeaderChange> leader_change(const Record& record, WorldTime from, WorldTime to);

/// Returns nothing unless the failure is about leaders, or a leader changed while it developed.
std::optional<Reason> cluster_reason(const Outcome& outcome, const Failure& failure);

/// Adds the servers' last notable lines before the failure to the evidence.
void quote_server_lines(const Record& record, const Failure& failure, Reason& reason);

}  // namespace lockstep
