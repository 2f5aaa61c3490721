#pragma once
// What runs of real programs show about each of their locks. Locks whose names differ only in their
// IDs count as one.

#include <map>
#include <memory>
#include <set>
#include <string>

#include "core/outcome.hpp"

namespace lockstep::assess {

/// "order:?" for "order:17", and for an order whose random ID happens to have no digit.
std::string lock_family_of(std::string_view lock);

/// A way to reach a reported hold.
struct LockSighting {
  Scenario scenario;  // with the faults that came before the hold
  std::string point;
  WorldTime at{};
  bool is_of_failed_run = false;
};

struct LockEvidence {
  bool is_reported = false;
  std::string method{};  // equal for locks that are taken by one kind of request, with one lease
  /// Two clients, threads or requests asked for it.
  bool is_shared = false;
  /// It belongs to jobs or data for which several clients competed.
  bool is_handed_out = false;
  /// Without faults, each client took only a name of its own, and did so again and again.
  bool is_private = false;
  bool reached_limit = false;  // of holders
  bool had_bug = false;
  /// The time in which a client takes it again; zero if none did.
  Duration period{};
  std::set<std::string> keys{};  // that holders took and released, without their IDs
  /// A rival may get no further than a lock that the holder took first, so these include them.
  std::set<std::string> rival_locks{};
  std::set<std::string> rival_data{};
  std::shared_ptr<const LockSighting> sighting{};
  bool has_trials = false;  // of its own

  bool is_contended() const { return is_shared || (is_handed_out && !is_private); }
  void add(const LockEvidence& other);
};

struct SeenLocks {
  std::map<std::string, LockEvidence> by_family{};
  /// Keys that a dead client left, and that were refused until the end of a run's final phase.
  std::set<std::string> abandoned_keys{};

  void add(const SeenLocks& other);
  /// Names without digits hide their IDs, as in video:intro. If many locks with one prefix and one
  /// method are each taken once, they are the jobs of one lock, which the first of them stands for.
  std::map<std::string, LockEvidence> distinct() const;
};

/// `has_failed` says whether the run has a finding.
SeenLocks locks_in(const Outcome& outcome, bool has_failed = false);

}  // namespace lockstep::assess
