#pragma once
// The one idea: a run is a pure function of a Scenario.

#include <optional>
#include <string>
#include <vector>

#include "core/outcome.hpp"
#include "core/result.hpp"

namespace lockstep {

struct Backend;
struct Workload;
class FaultDirector;

/// From an instant on, all that is drawn is drawn as under another seed.
struct Reseed {
  WorldTime at{};
  std::uint64_t seed = 0;
};

struct RunOptions {
  bool trace = false;      // keep every step with its cause, for explaining and drawing
  bool judge = true;       // judge the properties
  std::string property{};  // judge this one alone; empty: all
  /// Gives up after so many events: what was not violated by then is unknown. 0: never.
  std::uint64_t event_limit = 0;
  std::optional<Reseed> reseed{};  // another future of the same past
  /// Gives up at this instant, as with `event_limit`, if that lies within Scenario::duration.
  std::optional<WorldTime> horizon{};
  // These concern real programs only.
  bool fresh_start = false;          // do not copy programs that an earlier run has started
  bool find_nondeterminism = false;  // fill in Outcome::nondeterminism
  bool check_cpu_time = true;        // repeat the run if real CPU time could change its result
  FaultDirector* director = nullptr;  // adds faults, and decides the duration
  Inspection* inspection = nullptr;   // The outcome of a run that freezes has no meaning.
};

/// Runs a Scenario and judges it. The same Scenario gives the same Outcome, byte for byte, traced
/// or not. A bug in a lock (an exception) ends the run early and is told in Outcome::failure, and
/// then no property is said to hold; nor is one when the run gave up (Outcome::gave_up). Needs a
/// Scenario that `problems_of` finds nothing wrong with.
Outcome run(const Scenario& scenario, const RunOptions& options = {});

/// What is wrong with a Scenario.
struct Problem {
  std::string where;  // "lock", "lock_settings.lease", "faults[2].targets[0]"
  std::string what;   // one sentence, with the nearest known name where that helps
};
std::vector<Problem> problems_of(const Scenario& scenario);
/// Why faults of a known kind can do nothing to that lock; empty: they can.
std::string harmless_to(const std::string& lock, std::string_view fault_kind);
/// The same, but it also considers the service that a real program uses.
std::string harmless_to(const Scenario& scenario, std::string_view fault_kind);

/// Puts the defaults of the lock's and the workload's parameters wherever nothing is set.
/// Needs known names.
void fill_defaults(Scenario& scenario);

/// The names of the nodes of a run: "client-1", "redis-1", "resource".
struct NodeNames {
  std::vector<std::string> clients;
  std::vector<std::string> servers;
  std::vector<std::string> resources;
};
NodeNames node_names(const Scenario& scenario);
/// The clusters of real servers in the scenario; none for a simulated service.
std::vector<ServerGroup> server_groups_of(const Scenario& scenario);

}  // namespace lockstep
