#pragma once
// What a report says about one run besides its findings.

#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "findings/test_report.hpp"

namespace lockstep {

/// The name of the lock, or the command of a program.
std::string subject_of(const Scenario& scenario);

/// An application's requests and invariants, and as details the settings and the digest.
std::vector<Fact> facts_of(const Outcome& outcome);

/// Its clients, its acquisitions and the faults that had an effect.
std::vector<std::string> tested_by(const Outcome& outcome);
/// Noun phrases for what any single run leaves out.
std::vector<std::string> untested_by(const Outcome& outcome);

}  // namespace lockstep
