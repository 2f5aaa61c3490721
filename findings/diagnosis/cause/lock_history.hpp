#pragma once
// The evidence for a failure of a lock: what happened to its data, from its last free state on. It
// claims nothing, so it needs no rule for a store or a design. Names are given on top of it.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checker/usage/interference.hpp"
#include "findings/diagnosis/cause/cause.hpp"

namespace lockstep {

struct LockHistory {
  std::vector<const Belief*> holds;  // that the failure is about, the earliest first
  LockData data;
  WorldTime from{};
  WorldTime until{};
  std::optional<Interference> interference{};
  /// The requests that a short report must have. A mark may be empty.
  std::map<const Event*, std::string> marks{};
  Requests deciding{};             // whose code matters, the most important first
  std::vector<StoryStep> steps{};  // what is no request, such as a request that was never sent
  std::string observation{};       // a clause that states the deciding request, if one stands out
};

/// For holds that overlap, and for other failures of certain holds. None if there are no such
/// holds.
std::optional<LockHistory> history_of_holds(const FailedRun& run);
/// For a client that does not get the lock. `last` is its last request.
LockHistory history_of_waiting(const FailedRun& run, const Event& last);

// These two start the cause at the first deviation from healthy turns, and mark it in the history.
// They replace the mechanism if the deviation settles the failure.
void add_deviation_in_overlap(const FailedRun& run, const Reason& recorded, LockHistory& history,
                              Cause& cause);
void add_deviation_in_wait(const FailedRun& run, const Event& last, LockHistory& history,
                           Cause& cause);
/// Puts the first deviation of the turn that sent `request` before the clause, and adds its fix.
void add_first_deviation(const FailedRun& run, const Event& request, WorldTime until,
                         Reason& reason);
/// For damaged data: a hold ended before a write that it covers in the run without faults.
std::optional<Reason> early_release_reason(const FailedRun& run);

/// Whether other threads or tasks of the hold's node use the lock too.
bool has_other_tasks(const Belief& hold, const Record& record);

/// The name of a hold's lane: its node, and its thread or task if the node has several holds.
std::string lane_of_hold(const LockHistory& history, const Belief& hold, const Record& record);

/// The history with the marks of the cause. Equal requests of one turn are folded into one step.
/// Only with `shows_code`, some steps get a code rank.
std::vector<StoryStep> steps_of(const LockHistory& history, const Cause& cause,
                                const Outcome& outcome, bool shows_code);

/// The step with which a reported hold begins.
StoryStep start_of_hold(const Belief& hold, const std::string& lane, const Record& record);

/// A step for each thread of a client that has sent nothing for long, or one without a stack.
std::vector<StoryStep> silence_steps(const Outcome& outcome, const std::string& client);

/// For peers, the last messages that led to each hold. For a plugin whose grants the simulated
/// server does not recognize, its last requests. Empty without a trace.
std::vector<StoryStep> message_steps(const Outcome& outcome, const Failure& failure);

}  // namespace lockstep
