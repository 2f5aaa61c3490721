#pragma once
// Describes a moment of a run in one or two sentences.

#include <string>
#include <vector>

#include "reports/diagnosis/severity.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

/// Example: "client-2 gets the lock and reads 0. client-1 still believes that it has it." The
/// result is not escaped.
std::string sentence(const Outcome& outcome, const Scene& scene, const Moment& moment);

/// Formats a rounded duration: "12.4 s", "30 ms".
std::string format_rounded(Duration length);

/// Returns how many updates an accepted write overwrote without having read them.
std::uint64_t updates_lost_by(const ResourceEvent& write);

/// Returns a time after `moment` and before the next one.
WorldTime just_after(const Scene& scene, const Moment& moment);

}  // namespace lockstep::reports
