#pragma once
// What a run shows about a program: the points of its conversation, and its type of lock.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "harness/assess/trial.hpp"

namespace lockstep::assess {

/// Each flag is true if it was so at any visit.
struct Point {
  std::string name;
  PointVisit::Kind kind{};
  Protocol protocol = Protocol::unknown;
  std::string request{};  // equal for points that differ only in what came before
  std::string server{};
  std::uint32_t visits = 0;
  WorldTime first{};
  WorldTime second{};
  WorldTime last{};
  Duration longest_gap{};
  bool recurs = false;  // until the end of the run; the others belong to a start or to fresh state
  bool opens_connection = false;
  bool changes = false;     // The request writes, locks or commits.
  bool overwrites = false;  // A later request could hide what it did.
  bool takes_effect =
      false;  // Others see its change, which a transaction shows only at its commit.
  bool follows_effect = false;  // A crash here leaves other state than one at the point before.
  bool is_in_hold = false;
  bool is_in_transaction = false;
  bool ends_something = false;  // a transaction or a hold
  bool renews = false;
  bool uses_lock = false;     // It acquires, renews or releases one.
  bool creates_file = false;  // or a directory or a link, if it does not exist
  bool writes_file = false;
  Rivalry rivalry{};
  bool is_mirrored = false;          // The same point at an identical server stands for it.
  bool is_tested_elsewhere = false;  // in runs with other loads
  /// Only for the point after the largest minority of a broadcast: the point of its last request.
  std::string end_of_broadcast{};
  std::uint32_t visits_per_hold = 0;  // that several reported holds have reached
  std::set<std::string> locks{};      // that its client held, without their IDs
};

/// In the order of their first visits.
std::vector<Point> points_of(const Record& record);

struct Profile {
  LockType type;
  Duration work{};  // the longest hold
  /// The longest time between two requests of a client that was waiting for the first holder.
  Duration retry_interval{};
  Duration shortest_lease{};  // that its requests show; zero if they show none
  Duration expiry_delay{};    // how long a server may keep a session after its timeout
  WorldTime first_request{};
  WorldTime first_hold{};
  WorldTime all_started{};
  bool has_holds = false;
  bool reports_holds = false;
  bool has_invariants = false;
  bool uses_resource = false;
  bool has_callers = false;  // A load sends it HTTP requests.
  bool has_unreadable_protocol = false;
  /// Only a crashed holder's restart freed the lock, so `type.lease` is the time that it was down.
  bool awaits_restart = false;
  std::vector<std::string> servers{};   // that the programs talk to
  std::vector<std::string> stores{};    // those of them that may keep locks or data
  std::vector<std::string> peers{};     // replicas that talk to each other
  std::set<std::string> lock_stores{};  // empty if no request shows a grant
  Duration longest_timeout{};           // of a lock function
};

/// `type` has what is known before the run.
Profile profile_of(const Outcome& outcome, LockType type);

/// Long enough for another client to do its work, and too short for a lease to expire.
Duration tolerated_delay_of(const Profile& profile);

/// Whether a process uses several connections at once, and keeps them for later requests.
bool has_pooled_sessions(const EventLog& log);

/// Whether the programs held a lock, or changed or served anything.
bool did_work(const Outcome& outcome);

/// The lease of the first hold in a run whose first holder crashed: the time until the next hold.
/// Returns nothing if the lock was freed with the process, or never.
std::optional<Duration> measured_lease(const Outcome& outcome, Duration retry_interval);
/// That lease ended at some time between the last refusal and the next hold.
Duration error_of_measured_lease(const Record& probe, Duration lease);
/// The longest expiry within these limits that was set before the first hold, or zero.
Duration requested_expiry_between(const Record& record, Duration shortest, Duration longest);

}  // namespace lockstep::assess
