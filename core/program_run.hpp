#pragma once
// The part of a scenario that says which real programs run, and how they are steered.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/order.hpp"
#include "core/recorded_request.hpp"
#include "core/time.hpp"

namespace lockstep {

/// The values of Scenario::lock for one program with its service, and for everything larger.
constexpr std::string_view worker_lock = "program";
constexpr std::string_view deployment_lock = "deployment";

constexpr bool names_real_programs(std::string_view lock) {
  return lock == worker_lock || lock == deployment_lock;
}

/// The lock's setting that makes each reported lock a semaphore, and its largest value.
constexpr std::string_view permits_setting = "permits";
constexpr std::int64_t most_permits = 1'000'000;

constexpr const char* default_start_date = "2023-11-14T22:13:20Z";

/// How a deployment's load is sent.
enum class TrafficPattern : std::uint8_t {
  plain,   // to the replicas in turn, even to a paused one
  steady,  // only to replicas that run
  bursts,  // steady, from all senders at the same instant
  ending,  // steady, and none after the faults
  rounds,  // bursts, with a check of the invariants after each
  serial   // rounds, with one request at a time
};

/// How often a reported lock is acquired without faults.
enum class LockTurns : std::uint8_t { unknown, repeated, kept, once };

/// A request that asks for a reported lock (checker/usage/lock_use.hpp).
struct AttemptRequest {
  std::string shape{};
  /// Its lock, key or rows. If this is empty, every request of that shape asks for the lock.
  std::vector<std::string> subject{};
  std::uint32_t hash = 0;  // All that a scenario file of version 1 says about it.

  auto operator<=>(const AttemptRequest&) const = default;
};

using LockAttempts = std::map<std::string, std::set<AttemptRequest>>;  // by the name in `holds`

using LoadNumbers = std::vector<std::size_t>;  // from 1

/// docs/scenario.schema.json describes each member.
struct ProgramRun {
  std::string file{};        // the lockstep.toml, as reports call it
  std::string definition{};  // Its text. It is read from `file` if a saved scenario lacks it.
  std::string command{};
  std::string previous_command{};  // of the version before an upgrade
  std::string directory{};
  std::vector<std::string> services{};
  std::map<std::string, std::string> environment{};
  std::map<std::string, std::string> images{};
  std::string start_date = default_start_date;
  bool reads_tls = true;
  bool prepares_bytecode = true;
  bool has_quick_jit = true;

  TrafficPattern traffic = TrafficPattern::plain;
  LoadNumbers active_loads{};  // An empty list stands for all, here and below.
  LoadNumbers only_loads{};
  bool warms_up = false;
  bool ensures_rivals = false;
  bool preempts = false;
  SharedLoads recorded{};  // With them, no tests run, and a HAR file is read only for its secrets.
  std::optional<Order> order{};
  /// The experiment runs no unit, and compares the whole content of the stores with the changes
  /// that were noted and undone. UnitLog::unwatched then names what differs. No file has it.
  bool audits_stores = false;

  // What a test has learned from its runs without faults.
  bool checks_all_waiters = false;
  LockTurns turns = LockTurns::unknown;
  Duration rival_interval{};
  Duration period{};
  LockAttempts attempts{};
  std::vector<std::string> plain_keys{};
  std::vector<std::string> released_locks{};  // keys, rows and files, without their IDs
  Duration release_time{};  // the longest for which one of them was taken outside a hold

  /// Whether some client must hold the lock after the faults.
  bool must_be_held_again() const {
    return turns == LockTurns::repeated || turns == LockTurns::kept;
  }
  bool operator==(const ProgramRun&) const = default;
};

/// "redis" or "redis:5". As the only service of a worker, these servers are simulated.
inline bool names_redis_servers(std::string_view service) {
  return service == "redis" || service.starts_with("redis:");
}

/// A worker's only service: "redis", "redis:5", "none", the name of a server, or its command.
inline std::string service_of_worker(const std::vector<std::string>& services) {
  return services.empty() ? "redis" : services.front();
}

}  // namespace lockstep
