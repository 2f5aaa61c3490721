#pragma once
// Finds the clock fault that made two holds overlap. A fault counts only if it is large enough, and
// if it affected a clock that measured the lease.

#include "findings/diagnosis/story.hpp"

namespace lockstep {

/// Examines the clocks of a holder and of the nodes that timed its lease. The period is from
/// `since`, the grant or last renewal, to the lease's end. Each function returns the fault that
/// explains the given duration, or null.
class ClockAnalysis {
 public:
  ClockAnalysis(const Outcome& outcome, const Incident& incident, WorldTime since);

  /// The lease ended `missing` too early because the clock that timed it ran fast.
  const FaultSpan* ran_fast(Duration missing) const;
  /// The lease ended too early because the server's clock jumped forward.
  const FaultSpan* set_ahead(Duration missing) const;
  /// The lease ended too early because another node compared the holder's timestamp with a clock
  /// that differs.
  const FaultSpan* set_apart(Duration missing) const;

  /// The holder continued `overrun` too long because its clock ran slower than the timing node's.
  const FaultSpan* ran_apart(Duration overrun) const;
  /// The holder continued too long because the clock of its deadline jumped back during the hold.
  const FaultSpan* set_back(Duration overrun) const;

 private:
  Duration gained(const std::string& node, WorldTime until) const;
  Duration ahead(const std::string& node, WorldTime at) const;
  const FaultSpan* largest_fault(std::string_view kind, const std::string& node) const;
  std::int64_t amount_of(const FaultSpan& fault) const;
  bool was_ignored(const ServiceEvent& event) const;

  const Outcome& outcome_;
  const Record& record_;
  WorldTime since_;
  WorldTime ended_;
  std::string holder_;
  std::vector<std::string>
      /// The nodes that may have timed the lease: the server, then clients, then other servers.
      timing_nodes_;
};

}  // namespace lockstep
