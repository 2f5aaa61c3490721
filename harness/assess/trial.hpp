#pragma once
// One run of `lockstep test`: its plan and its result.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/fault_kinds.hpp"
#include "harness/assess/plan/matrix_runs.hpp"
#include "harness/assess/status/contract.hpp"

namespace lockstep::assess {

/// Whom a fault hits.
enum class Victim : std::uint8_t {
  visitor,        // of the point, such as the holder
  first_waiter,   // These two need no point.
  middle_waiter,  // between two other waiters
  other_peers     // the fault's targets without the visitor
};

/// A fault whose step is a point.
struct PointFault {
  Fault fault;
  bool ends_at_grant = false;  // see FaultDirector::ends_at_grant
  /// The client pauses for this long meanwhile, so that it is still in its section afterward.
  Duration holds_client{};
  /// It hits the client's next request to the same server, which may be a retry. If it has a step,
  /// the server is that of the step.
  std::optional<Fault> second{};
  Victim victim = Victim::visitor;
  /// Which of a holder's visits of the point within one hold it waits for; zero stands for any.
  std::uint32_t position = 0;
  /// It waits for a hold of this lock, whose name is without IDs. Empty if any lock will do.
  std::string lock{};
  // Of a race with a timer (plan/timer_races.hpp).
  std::uint32_t earlier_timers = 0;
  bool may_meet_renewal = false;
};

/// What the rivals of a client at some point do in a run without faults.
struct Rivalry {
  std::set<std::string> data{};  // the locks, tables and keys that both use, without their IDs
  Duration period{};             // in which a rival comes by
  bool is_about_reported_hold = false;
  Duration lease{};  // If the fault outlasts one, a rival must come after it has ended.
  /// If there are any, a rival must want one of these locks, and `data` is theirs.
  std::set<std::string> locks{};

  bool exists() const { return !data.empty() || is_about_reported_hold; }
};

/// One planned fault at one point. A run makes many of these, one after the other.
struct Attempt {
  enum class Placement : std::uint8_t {
    anywhere,
    exact,  // at the fault's occurrence, which only the first attempt of a run can rely on
    last    // The run ends with it, so that no later work repairs the damage.
  };

  PointFault main;
  Condition condition;
  Placement placement = Placement::anywhere;
  WorldTime not_before{};
  /// The point occurs only after this fault.
  std::optional<PointFault> setup{};
  /// If that fails to lead to the point, these faults are known to do so.
  std::vector<Fault> known_way{};
  Rivalry rivalry{};
  /// A pass needs its precondition. That cannot be arranged at a point that does not recur.
  bool is_required = false;
  bool was_prolonged = false;  // to bring its precondition about
  /// Although it is not required, it is prolonged once if no rival comes.
  bool waits_for_rival = false;
};

struct Pacing {
  Duration gap{};             // between the end of a fault and the next one
  Duration patience{};        // for a point to be reached
  Duration tail{};            // after the last gap, in which clients can show that they are stuck
  Duration time_to_notice{};  // that a renewing holder gets when another client has its lock
};

struct Trial {
  Scenario scenario;                    // With attempts, its duration is the least.
  std::vector<Condition> conditions{};  // the main one first
  /// False if the trial mixes several conditions or changes the user's resource. Damage that it
  /// allows is then no risk of the tested setup, or one that simpler trials describe better.
  bool reports_risks = true;
  bool is_probe = false;        // The plan learns from its record.
  bool ends_when_seen = false;  // It runs only until the programs have shown how they work.
  /// If the trial has one episode for each condition: the index of the last fault of each.
  std::vector<std::size_t> episode_faults{};
  std::vector<Attempt> attempts{};
  Pacing pacing{};
  bool seeks_new_points = false;
  bool is_retry = false;  // Its attempts were planned before.
  bool has_other_seed = false;
  bool is_silent = false;              // A probe that only serves the plan reports nothing.
  std::optional<std::size_t> saved{};  // which of the saved runs it repeats
  bool is_optional = false;            // It can find a bug, but a pass does not need its result.
  std::uint64_t skipped_attempts = 0;  // that a limit removed when it was planned
  std::optional<MatrixRun> matrix_run{};
  /// Its last condition is long work that comes with its fault, so --faults need not select it.
  bool needs_long_work = false;
  bool awaits_turns = false;               // It goes on until the lock has changed hands enough.
  std::set<std::string> attempt_points{};  // at which clients ask for a lock
  /// For each fault of a model's scenario, the condition that it stands for. A fault that only
  /// prepares another one has a condition of its own here, which `conditions` may lack.
  std::vector<Condition> fault_conditions{};
  /// Clients that the plan has added. Peers form a fixed group, so their run is repeated without.
  std::int64_t added_clients = 0;
  /// The selected faults of single messages, with which a smaller run may show the same failure.
  std::vector<FaultKindId> message_faults{};

  bool is_storm() const {
    return std::ranges::count(conditions, Variation::storm, &Condition::variation) > 0;
  }

  /// Whether a holder is paused during a server's fault until a rival comes by. That pause may
  /// outlast the lease, and so cause a failure by itself.
  bool pauses_holder_for_rival() const {
    return std::ranges::any_of(attempts, [](const Attempt& attempt) {
      return attempt.was_prolonged && attempt.main.holds_client > 0s;
    });
  }
};

struct TrialRun {
  Outcome outcome;
  std::vector<bool> was_made{};  // for each attempt
  /// For each fault that an attempt added to the scenario, the index of that attempt.
  std::vector<std::size_t> attempts_of_faults{};
  std::vector<bool> could_fail{};  // for each attempt, whether its precondition held
};

}  // namespace lockstep::assess
