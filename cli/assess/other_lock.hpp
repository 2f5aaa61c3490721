#pragma once
// A fix that names another lock is useful only if that lock gets the user's setup.

#include "cli/requests.hpp"
#include "engine/test/test_job.hpp"

namespace lockstep {

/// The test of one risk alone, with this lock. `typed` must name a lock.
std::string command_for_risk(const ScenarioRequest& typed, const std::string& risk,
                             const std::string& lock);

/// The test of the lock that corrects the defect; none if the setup does not fit it.
std::optional<OtherTest> test_of_correction(const ScenarioRequest& typed, const Defect& defect);

}  // namespace lockstep
