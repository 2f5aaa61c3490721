#pragma once
// All that decides a run, as plain data: run() is a function of this and of nothing else.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/program_run.hpp"
#include "core/settings.hpp"
#include "core/time.hpp"

namespace lockstep {

/// A step that no lock has to mark: a client has sent something to a server of the lock. What
/// strikes there falls between that command and the next.
constexpr std::string_view command_step = "command";

/// Whether it is the step at which a task beside the holder asks for more time.
constexpr bool is_renewing_step(std::string_view step) {
  return step == "renewing" || step == "extending";
}

/// When a fault strikes: at an instant of true time, or when a client reaches a named step of its
/// protocol for the n-th time.
struct Trigger {
  WorldTime at{};          // used when `step` is empty
  std::string step{};      // "granted", "checked", "renewing", ...
  std::string client{};    // which client must reach it; empty: any
  std::uint32_t occurrence = 1;  // the n-th time, counted from 1
  Duration after{};        // how long after the step

  friend bool operator==(const Trigger&, const Trigger&) = default;
};

/// One fault, flat, so that lists of them can be saved, drawn, shrunk and compared.
struct Fault {
  std::string kind;                  // as in `lockstep list faults`
  std::vector<std::string> targets;  // names of nodes; "self": the client that reached the step
  Trigger when;
  Duration lasts{};         // 0: until the run is healed (or for good, as the kind says)
  std::int64_t amount = 0;  // how much; unit and meaning as the kind says
  std::string detail{};     // a variant of the kind, where it has any

  friend bool operator==(const Fault&, const Fault&) = default;
};

/// How the links behave when nothing is wrong.
struct NetworkProfile {
  Duration latency_min = 100us;  // one way
  Duration latency_max = 500us;
  std::uint32_t tail_millionths = 0;  // of messages: these take up to tail_max, log-uniformly
  Duration tail_max = 20ms;
  std::uint32_t loss_millionths = 0;         // of segments, each way; TCP sends them again later
  std::uint32_t duplicate_millionths = 0;    // of datagrams
  std::uint32_t reorder_millionths = 0;      // of datagrams: delayed by up to reorder_by
  Duration reorder_by = 5ms;

  friend bool operator==(const NetworkProfile&, const NetworkProfile&) = default;
};

/// What the protected resource checks (docs/verdicts.md).
enum class ResourcePolicy : std::uint8_t {
  none,              ///< every access is accepted
  fence_writes,      ///< a write is accepted iff its token >= the highest seen on writes
  fence_all,         ///< reads carry the token too and raise the highest seen
  compare_version,   ///< a write is accepted iff the version is still the one read
  same_store         ///< the effect and the check that the lock is mine are one transaction
};
std::string_view name_of(ResourcePolicy policy);  // "unfenced", "fence-writes", ...
std::string_view meaning_of(ResourcePolicy policy);
std::optional<ResourcePolicy> resource_policy_named(std::string_view name);

struct Scenario {
  std::string lock = "redis-setpx";
  Settings lock_settings;      // every parameter of the lock, explicit
  std::string workload = "counter";
  Settings workload_settings;  // every parameter of the workload, explicit
  ResourcePolicy resource = ResourcePolicy::none;
  std::int64_t clients = 3;
  Duration duration = 60s;     // how long clients start new work and faults strike
  std::uint64_t seed = 1;
  NetworkProfile network;
  Duration step_max = 20us;    // processor time of one local step: 1 us to this
  std::vector<Fault> faults;
  ProgramRun programs{};  // unused for a built-in lock or a plugin

  friend bool operator==(const Scenario&, const Scenario&) = default;
};

inline bool uses_real_programs(const Scenario& scenario) {
  return names_real_programs(scenario.lock);
}
/// Whether the scenario runs an application or a cluster, rather than a worker or a built-in lock.
inline bool runs_deployment(const Scenario& scenario) {
  return scenario.lock == deployment_lock;
}

inline bool is_directed(const Scenario& scenario) {
  return runs_deployment(scenario) && scenario.programs.order;
}
/// It has no units unless the scenario is directed.
const Order& order_in(const Scenario& scenario);
/// Drops what has no effect from the order, so that equal runs have equal scenarios.
Scenario with_order(Scenario scenario, Order order);
/// For how long the faults at the stop can hold up the stopped unit.
Duration length_of_faults_at_stop(const Scenario& scenario);

/// The detail of a pause in which all other nodes pause too, for the first Fault::amount.
constexpr std::string_view all_idle_detail = "all-idle";
bool has_idle_pause(const Scenario& scenario);

}  // namespace lockstep
