#pragma once
// Decides what it means that nobody gets a lock any more. Unless the programs say that they want
// it, a stuck lock looks like one whose work is done, and only a run without faults can tell.

#include <functional>
#include <string>

#include "harness/assess/status/classify.hpp"

namespace lockstep::assess {

/// Whether the violation rests on learned attempts in a run without faults, so it accuses nobody.
/// Holders that wait for each other are stuck in any case.
bool may_be_finished_work(const Outcome& outcome, const Verdict& violation);

/// Whether the server of this restart led again afterward, and every client was then served
/// without an error or a lock in its way. So they wait for data, such as jobs, that it has lost.
bool waits_for_lost_data(const Record& record, const FaultSpan& restart);

/// Whether the programs stop taking the lock without this run's faults too. It may make one run.
bool stalls_without_faults(const Outcome& failed, const Symptom& symptom,
                           const std::function<Outcome(const Scenario&)>& run);

/// A clause if the lock may be stuck in a run that shows no failure; otherwise empty.
std::string stall_in(const Outcome& outcome);

/// The clause for stalls_without_faults.
constexpr const char* stall_without_faults =
    "clients stop getting the lock even without faults, so it is either stuck or no longer needed";

}  // namespace lockstep::assess
