#pragma once
// What a lock is tried with when nobody says what is to go wrong: in each seed one of the troubles
// that a right lock bears, aimed at it as the cells of the verdict matrix are. So a violation is
// the lock's own fault, and what was not tried can be named.

#include <string>
#include <string_view>
#include <vector>

#include "core/outcome.hpp"
#include "harness/draw.hpp"

namespace lockstep {

/// Stands for these trials where kinds of faults are named.
inline constexpr std::string_view usual_faults = "usual";

/// Whether they are asked for.
bool draws_usual_trials(const DrawOptions& options);

/// Whether they can be made of this base: a lock with a lease of its own, not a program.
bool has_usual_trials(const Scenario& base);
/// The kinds of faults to draw from where they can't.
std::vector<std::string> usual_kinds();

/// The trial of one seed, with what was given (DrawOptions::given) as it is in the base.
Scenario usual_trial(const DrawOptions& options, std::uint64_t seed);

/// Whether the trouble of a trial met a hold. Some have no fault: work that is too long is one.
bool trial_met_hold(const Outcome& outcome);

/// "work longer than the lease", ...: what seeds are tried with, and what is left out for this
/// lock.
struct TrialNames {
  std::vector<std::string_view> tried;
  std::vector<std::string_view> left_out;
};
TrialNames usual_trials_of(const Scenario& base);

}  // namespace lockstep
