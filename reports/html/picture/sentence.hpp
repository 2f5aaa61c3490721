#pragma once
// A moment of a run in one or two plain sentences.

#include <string>
#include <vector>

#include "reports/diagnosis/severity.hpp"
#include "reports/html/picture/moments.hpp"

namespace lockstep::reports {

/// "client-2 gets the lock and reads 0. client-1 still believes that it has it." Names are as in
/// the record: escape them for where they go.
std::string sentence(const Outcome& outcome, const Scene& scene, const Moment& moment);

/// "12.4 s", "30 ms": a length as people say it.
std::string spoken(Duration length);

/// How many updates an accepted write overwrote unseen.
std::uint64_t updates_lost_by(const ResourceEvent& write);

/// After the moment, before anything else happens.
WorldTime just_after(const Scene& scene, const Moment& moment);

}  // namespace lockstep::reports
