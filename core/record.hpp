#pragma once
// All that a run leaves behind: the clients' history, and what the service granted and the
// resource accepted, on true time. Checkers and reports need nothing else.

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/application_log.hpp"
#include "core/claims.hpp"
#include "core/cluster_log.hpp"
#include "core/history.hpp"
#include "core/note.hpp"

namespace lockstep {

struct DatagramLog;
struct EventLog;

constexpr WorldTime never = WorldTime::max();

enum class BeliefEnd : std::uint8_t { released, deadline, told, crashed, run_ended };
constexpr std::string_view name_of(BeliefEnd end) {
  switch (end) {
    case BeliefEnd::released: return "released";
    case BeliefEnd::deadline: return "its own deadline passed";
    case BeliefEnd::told: return "learned that it was lost";
    case BeliefEnd::crashed: return "crashed";
    case BeliefEnd::run_ended: return "the run ended";
  }
  return "?";
}

/// From when to when a client believed that it held a lock (docs/verdicts.md): [from, to).
struct Belief {
  std::int64_t process = 0;
  std::string lock;
  std::string owner;          // Lease::owner
  std::uint64_t token = 0;    // Lease::token
  std::uint64_t section = 0;  // this hold's number, unique in the run; ResourceAccess::section
  std::int64_t op = -1;       // index of the acquire's ok in the history
  WorldTime from{};
  WorldTime to = never;
  BeliefEnd end = BeliefEnd::run_ended;
  bool shared = false;  // Lease::shared
  /// The thread or task of a real program that holds the lock. Holds of one process with different
  /// holders are rivals, even if the service knows them under the same owner.
  std::string holder{};
  bool has_deadline = false;  // the client stops by its own clock
  std::int64_t permits = 0;   // of a real program's semaphore; zero stands for Claims::permits
};

enum class GrantChange : std::uint8_t {
  granted,
  renewed,
  released,
  expired,
  evicted,
  forgotten,  ///< lost with a server's state
  revoked     ///< ended by hand, by somebody who is no client of the lock
};
constexpr std::string_view name_of(GrantChange change) {
  switch (change) {
    case GrantChange::granted: return "granted";
    case GrantChange::renewed: return "renewed";
    case GrantChange::released: return "released";
    case GrantChange::expired: return "expired";
    case GrantChange::evicted: return "evicted";
    case GrantChange::forgotten: return "forgotten";
    case GrantChange::revoked: return "revoked";
  }
  return "?";
}

/// What the lock service did with a lock, in the order in which it did it.
struct ServiceEvent {
  WorldTime at{};
  std::string server;  // name of the node; see Record::quorum
  std::string lock;
  GrantChange change{};
  std::string owner;         // whose grant began or ended
  std::int64_t holder = -1;  // process of that owner; -1: unknown
  std::int64_t by = -1;      // process whose command did it; -1: the server itself
  bool shared = false;       // a reader's: others may read at once
  /// A quorum's grant or renewal is this much older on the first of its servers.
  Duration head_start{};
};

/// A waiter joined or left the queue that a fair service keeps, in the order in which it did.
struct QueueEvent {
  WorldTime at{};
  std::string lock;
  std::string owner;         // the waiter, as the service knows it
  std::int64_t waiter = -1;  // its process
  bool joined = false;
  std::int64_t by = -1;  // process whose command did it; -1: the server itself
};

/// A read or write of a protected resource, as the resource saw it.
struct ResourceEvent {
  WorldTime at{};
  std::int64_t process = 0;
  ResourceAccess access;
  /// A real program's write that may be based on an older read than `access.based_on` says.
  bool basis_unknown = false;
};

/// A real program that seemed to be waiting for a lock when the run ended, although the history has
/// no open acquire for it.
struct SuspectedWait {
  std::string client;
  std::string sign;  // what shows it: "kept trying to acquire the Redis key job"
};

/// A real program that did not get a lock.
struct Starvation {
  std::string client;
  std::string lock;
  WorldTime since{};       // its first attempt that had no success
  std::string last_holder;
  WorldTime released{};  // by the last holder, after which no other client competed
  WorldTime until{};
  bool kept_trying = false;  // Otherwise one attempt never returned.
  /// False for peers. Then there is no `last_holder`, and `released` is when the check began.
  bool were_rivals_stopped = true;
};

/// After all faults, a real program's semaphore admitted fewer holders than it has permits.
struct PermitLeak {
  std::string lock;
  std::int64_t permits = 0;
  std::int64_t held = 0;  // by the clients that were paused in their holds
  std::string waiter;
  WorldTime since{};  // from when it should have got a permit
  WorldTime until{};
};

/// A fault, from when to when it was in force.
struct FaultSpan {
  std::size_t fault = 0;             // index into Scenario::faults
  std::string kind;                  // as in Fault::kind
  std::vector<std::string> targets;  // names of nodes
  std::string text;                  // one line for a person: "client-1 paused for 12.4 s"
  WorldTime from{};
  WorldTime to = never;
};

/// A node came up or went down.
struct NodeSpan {
  std::string node;
  std::string state;  // "up", "paused", "process dead", "without power"
  WorldTime from{};
};

/// From when to when a member of a replicated service led it, as it believed.
struct LedSpan {
  std::string server;
  std::uint64_t term = 0;
  WorldTime from{};
  WorldTime to = never;
};

/// A client that no server would talk to any more, from the first to the last time that it tried.
struct TurnedAwaySpan {
  std::int64_t process = -1;
  std::string server;  // the first
  WorldTime from{};
  WorldTime to{};
};

struct Record {
  History history;
  std::vector<Belief> beliefs;
  std::vector<ServiceEvent> service;
  /// Of how many independent servers a grant is made. Above 1 the events of `service` are those of
  /// all servers together, and an event's server is the one that tipped the balance.
  std::int64_t quorum = 1;
  std::vector<QueueEvent> queue;
  bool queue_is_told = false;  // the service keeps a queue and tells it: empty means nobody waited
  std::vector<ResourceEvent> resource;
  std::vector<FaultSpan> faults;
  std::vector<NodeSpan> nodes;
  std::vector<LedSpan> leaders;               // empty: no service of this run elects any
  std::vector<TurnedAwaySpan> turned_away{};  // each process at most once
  std::vector<std::string> processes;         // name of the client node of each process, by number
  WorldTime healed_at{};                      // after this instant no fault was in force
  WorldTime ended_at{};
  bool grants_expire =
      true;  // Claims::expires: else a lease among the settings is only a time scale
  std::vector<SuspectedWait> suspected_waits{};
  Claims claims{};  // the lock's guarantees and traits, with the run's settings applied
  /// The setting that Backend::lease names: a lease, or a session or connection timeout, depending
  /// on `claims`. Zero if it is unknown.
  Duration grant_timeout{};
  ApplicationLog application{};  // empty unless the run is of a deployment
  ClusterLog cluster{};
  std::shared_ptr<const EventLog> events{};  // what real programs did; null if the run has none
  std::optional<Starvation> starvation{};
  std::optional<PermitLeak> permit_leak{};
  bool were_permits_counted = false;  // All permits of a real program were held after the faults.
  std::shared_ptr<const DatagramLog> datagrams{};  // null if there are none, or of a built-in lock
};

}  // namespace lockstep
