#pragma once
// Whether the runs of a check in lockstep.json are enough to call it a pass.

#include <string>
#include <vector>

#include "cli/ci/ci_file.hpp"
#include "core/outcome.hpp"
#include "harness/sweep.hpp"

namespace lockstep {

/// Whether the property decides the check. `guaranteed`: the lock claims it.
bool counts(const CiCheck& check, const std::string& property, bool guaranteed);

/// Why a run, or a sweep, without a violation does not pass the check; empty if it does.
std::string left_open(const Outcome& outcome, const CiCheck& check);
std::string left_open(const SweepResult& result, const CiCheck& check);

/// Why a sweep without a violation has tested nothing; empty if it has.
std::string nothing_said_by(const SweepResult& result, const CiCheck& check);

/// The properties, except metrics, that no run of the sweep tested.
std::vector<std::string> never_tested(const SweepResult& result);

}  // namespace lockstep
