#pragma once
// Describes a moment of a run in one or two sentences.

#include <string>
#include <vector>

#include "findings/diagnosis/severity.hpp"
#include "formats/wording/sentences.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

/// Example: "client-2 acquires the lock and reads 0. client-1 still thinks it holds it." The
/// result is not escaped.
std::string sentence(const Outcome& outcome, const Scene& scene, const Moment& moment);

/// Describes the writes before the next moment that no step shows, because the value would seem to
/// jump. Returns an empty string if there are none.
std::string omitted_writes(const Outcome& outcome, const Scene& scene, const Moment& moment);

/// Returns a time after `moment` and before the next one.
WorldTime just_after(const Scene& scene, const Moment& moment);

}  // namespace lockstep::reports
