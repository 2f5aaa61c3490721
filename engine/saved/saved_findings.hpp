#pragma once
// Finds the saved findings of a test's target, and prepares their runs.

#include <filesystem>
#include <functional>
#include <string>

#include "core/result.hpp"
#include "engine/test/test_job.hpp"

namespace lockstep {

/// Reads the checked scenario of the finding with this path.
using ScenarioLoader = std::function<Result<Scenario>(const std::string& finding)>;

/// The directory whose files decide whether a finding may have been fixed.
std::filesystem::path directory_of_programs(const Scenario& scenario);

/// Adds a finding to the job, with the target as it is today. It fails if it does not fit that.
Result<void> add_saved_finding(TestJob& job, const std::string& path, FindingNotes notes,
                               const Scenario& saved, bool is_variant);
/// Adds all of the target's findings in the job's directory, whatever faults the job selects. An
/// unusable one forbids a pass.
void add_saved_findings(TestJob& job, const ScenarioLoader& load);
/// An earlier test of the same program may have started in another directory, and saved there.
void add_findings_beside_program(TestJob& job, const ScenarioLoader& load);

}  // namespace lockstep
