#pragma once
// What a kind of fault is, and the table of contents of this folder.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/fault_table.hpp"
#include "core/random.hpp"
#include "core/result.hpp"
#include "core/scenario.hpp"
#include "sim/world.hpp"

namespace lockstep {

/// The nodes of a run, by their part in it.
struct Cluster {
  std::vector<std::string> clients;
  std::vector<std::string> servers;  // of the lock service
  std::vector<std::string> resources;
  Duration lease = 10s;  // the longest lease that the lock is asked for
};

/// Takes back what a fault did; called once, at its end or when the run is healed.
using Undo = std::function<void()>;
/// Ends a fault, after the current event. It may be called more than once.
using Finish = std::function<void()>;

/// A kind of fault: what it does to a world. Fault::amount and Fault::detail mean what it says.
struct FaultKind {
  std::string_view name;                    // as typed on the command line: "pause"
  std::string_view summary;                 // one line, for `lockstep list`
  std::string_view amount;                  // meaning and unit of Fault::amount; empty: unused
  std::vector<std::string_view> details{};  // what Fault::detail may say; empty: unused
  bool at_once = false;                     // it is over as it strikes
  bool only_by_name = false;                // "any fault" does not include it
  std::size_t targets_min = 1;
  std::size_t targets_max = 1;
  /// A fault of this kind that strikes some time in [0, within), with a length and an amount that
  /// matter for the cluster's lease.
  Fault (*draw)(Random& random, const Cluster& cluster, Duration within) = nullptr;
  /// Does it. `targets` are the fault's, resolved. An empty Undo: there is nothing to take back.
  Undo (*strike)(sim::World& world, const Fault& fault,
                 const std::vector<sim::Node*>& targets) = nullptr;
  /// One line for a person, in the past tense of a report: "client-1 was paused for 12.4 s".
  std::string (*tell)(const Fault& fault, const std::vector<sim::Node*>& targets) = nullptr;
  /// Set where it strikes the task that reaches a step, there and then: at which steps it can.
  bool (*strikes_at)(std::string_view step) = nullptr;
  /// Replaces `strike` for a fault that decides itself when it ends, by calling `finish`.
  /// Fault::lasts then means what the kind says. The Undo must not be empty.
  Undo (*inject)(sim::World& world, const Fault& fault, const std::vector<sim::Node*>& targets,
                 const Finish& finish) = nullptr;
  bool needs_program = false;  // Commands refuse it for a built-in lock.
};

// The kinds that have no row of their own in core/fault_table.hpp.
#define LOCKSTEP_OTHER_KINDS(X) \
  X(crash)                      \
  X(power_loss)                 \
  X(clock_jump)                 \
  X(reorder)                    \
  X(lose_message)               \
  X(delay_message)              \
  X(duplicate_message)          \
  X(force_unlock)               \
  X(dead_thread)                \
  X(process_pause)

#define LOCKSTEP_NO_KIND(id)
#define LOCKSTEP_FAULTS(X) LOCKSTEP_FAULT_IDS(X, LOCKSTEP_NO_KIND) LOCKSTEP_OTHER_KINDS(X)

namespace faults {
#define LOCKSTEP_DECLARE(name) FaultKind name();
LOCKSTEP_FAULTS(LOCKSTEP_DECLARE)
#undef LOCKSTEP_DECLARE
}  // namespace faults

const std::vector<FaultKind>& all_fault_kinds();
/// Null when there is none of that name.
const FaultKind* find_fault_kind(std::string_view name);

/// "a", "a and b", "a, b and c".
std::string names_of(const std::vector<sim::Node*>& nodes);
/// " for 3 s", or nothing for a fault without an end.
std::string for_how_long(const Fault& fault);

}  // namespace lockstep
