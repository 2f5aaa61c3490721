#pragma once
// Finds the mechanism of a failure. The clauses state facts about the lock, and name no faults.

#include <optional>
#include <string>

#include "findings/diagnosis/blame.hpp"

namespace lockstep {

/// Selects among the functions below.
Reason find_reason(const Outcome& outcome, const Failure& failure);

/// Why two holds overlapped.
Reason overlap_reason(const Outcome& outcome, const Incident& incident, const Blame& blame);
/// Why no client could acquire the lock. `verdict` must be a violated progress property.
Reason stuck_reason(const Outcome& outcome, const Verdict& verdict);
Reason leak_reason(const Outcome& outcome, const Failure& failure, const PermitLeak& leak);
/// The outcome must violate no-left-lock.
Reason left_lock_reason(const Outcome& outcome, const Failure& failure);
/// Why a store that checks the lock accepted an old write; nothing if it accepted none.
std::optional<Reason> stale_write_reason(const Outcome& outcome);
/// Replaces `reason`, which the record gives, if the events of real programs establish a cause. It
/// adds those events as evidence in any case.
Reason program_reason(const Outcome& outcome, const Failure& failure, Reason reason);

/// Replaces an accusation of the client if the server has recognized none of the lock's grants.
Reason plugin_reason(const Outcome& outcome, const Failure& failure, Reason reason);

// Reasons that several of these functions can find.

Reason late_release_reason(const Source& end, const std::string& client);
Reason foreign_release_reason(const Record& record, const ServiceEvent& end);

struct LockedKey {
  std::string client;
  std::string key;
};
Reason different_keys(const Source& decisive, const LockedKey& one, const LockedKey& other);

}  // namespace lockstep
