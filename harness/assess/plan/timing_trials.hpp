#pragma once
// The trials that change the timing of a whole run of real programs, and aim at no point.

#include <vector>

#include "harness/assess/plan/profile.hpp"

namespace lockstep::assess {

/// Further runs without faults. Each shard needs the rounds, which show whether views change.
std::vector<Trial> other_timings(const Outcome& observed, const Profile& profile,
                                 bool has_pooled_sessions);

/// Slow commits and slow links widen the races inside a server, where there is no point.
std::vector<Trial> slow_runs(const Outcome& observed, const Profile& profile);

}  // namespace lockstep::assess
