#pragma once
// Where two runs of one Scenario part: the proof that something in them is no function of it.

#include <string>

#include "core/outcome.hpp"

namespace lockstep {

/// The first difference, in words; empty when the runs are the same. Best with traces: then it says
/// who did what, and when. Without, it says between which events.
std::string first_difference(const Outcome& one, const Outcome& other);

/// Runs the Scenario twice in this process, and again with traces if that differs. Empty: the same
/// run. Otherwise what a person should know: whose rule is broken, and the first difference.
std::string difference_between_runs(const Scenario& scenario, const Outcome& first,
                                    std::uint64_t event_limit);

/// The same check for real programs, which are started afresh for it. If the runs differ, `outcome`
/// loses its passes. It is marked as inconclusive if the cause is in a program, and else as
/// diverged.
void check_programs_repeat(Outcome& outcome, std::uint64_t event_limit);
/// Does that with a second run that the caller has made.
void check_same_run(Outcome& outcome, const Outcome& other, std::uint64_t event_limit);

/// What either check has found; empty if the runs were the same.
std::string why_not_repeatable(const Outcome& outcome);

}  // namespace lockstep
