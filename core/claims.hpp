#pragma once
// What a lock promises, so that it is held to its own word and to no other.

#include <cstdint>
#include <string>

#include "core/time.hpp"

namespace lockstep {

struct Claims {
  bool exclusion = true;       // no two clients believe at once (P1), while its assumptions hold
  bool checks_lease = false;   // tells its client when to stop (Lease::until or Lock::still_held)
  bool ordered_token = false;  // Lease::token rises with each grant (P4)
  bool fifo = false;           // grants in the order of asking (P8)
  bool guarded_store = false;  // guarded_read and guarded_write work (same-store)
  bool transactional = false;  // all happens at the release or never: a hold cut short never was
  bool expires = true;         // a dead holder's grant ends by itself
  bool knows_owners = true;    // the service can say whose a grant is
  bool readers = false;        // acquire_shared works
  std::int64_t permits = 1;    // how many may hold at once
  bool service_told = true;    // the record has all that its service does
  /// For so long nobody else is let in after a holder was given up: what it had sent comes before.
  Duration lock_delay{};
  /// The clients' own code is under test too, so a wait cycle among them violates a guarantee.
  bool includes_clients = false;

  // The following traits select the explanation of a failure. They never change a result.

  /// A grant ends with the client's session. Backend::lease names the session timeout.
  bool held_by_session = false;
  /// A grant has no lease and ends with the client's connection. Backend::lease names the time
  /// after which the server closes a silent connection.
  bool held_by_connection = false;
  /// Several servers grant the lock at the same time, without asking each other.
  bool independent_masters = false;
  /// The lock is a semaphore, even if it has only one permit.
  bool semaphore = false;
  /// All holds of a client have one owner name, so the service cannot tell which of them a delayed
  /// or repeated release belongs to. `lockstep test` treats that as a limit of the design.
  bool reentrant = false;

  /// The servers elect at most one leader in each term. This is a guarantee, and not a trait.
  bool one_leader_per_term = false;

  // These say which faults the lock is set up to tolerate.
  bool survives_restart = true;       // Its server syncs a grant before it replies.
  bool hears_of_lost_session = true;  // The holder is told when its session ends.
  bool allows_for_drift = false;      // The holder stops early, by a margin for clock drift.
};

/// In words, for a person: "no two hold it at once; tells its client when to stop".
std::string told(const Claims& claims);

}  // namespace lockstep
