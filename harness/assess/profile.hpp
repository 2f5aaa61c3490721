#pragma once
// What a traced run without faults shows about a program: its holds and the commands around them.

#include <optional>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/outcome.hpp"

namespace lockstep::assess {

/// An instant at which to inject a fault into a client. Runs are deterministic, so a run with the
/// same seed reaches the same state at this instant.
struct Moment {
  std::string client;
  WorldTime at{};
};

/// A request to the lock service, or a call on a shared file.
struct Command {
  Moment sent;
  bool is_request = false;    // it goes over the network
  bool after_work = false;    // it is part of a release
  bool checks_owner = false;  // it reads a Redis key that the next command changes
};

struct Hold {
  Moment working;  // the holder has read the data if it reads any, and has not written yet
  WorldTime from{};
  WorldTime to{};
};

struct Profile {
  Scenario scenario;
  std::vector<Hold> holds{};
  /// One command of each sort. Reads that are followed by a write come first, and then the commands
  /// next to a grant or a release.
  std::vector<Command> commands{};
  /// The longest time between two commands of a client that was waiting for the first holder.
  Duration retry_interval{};
  bool uses_resource = false;
  bool uses_service = false;
  bool has_simulated_redis = false;  // and uses it
};

/// Whether the event reads a Redis key that the client's next command deletes or renews.
bool checks_owner(const Event& event, const Event& next);

Profile profile_of(const Outcome& traced);

/// The last commands with which a waiter took over the lock of a crashed holder, latest first.
std::vector<Moment> takeover_commands(const Outcome& traced);

/// The lease of the first hold in a run whose first holder crashed: from the grant to its expiry in
/// the service's log, or else to the next hold. Returns nothing if neither shows a lease.
std::optional<Duration> measured_lease(const Outcome& outcome, Duration retry_interval);

}  // namespace lockstep::assess
