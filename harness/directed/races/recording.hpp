#pragma once
// Sends the requests of an application one after the other, and keeps an example of each branch
// that they take, with the few earlier requests that lead to it.

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "findings/gap.hpp"
#include "harness/directed/data_comparison.hpp"
#include "harness/directed/races/flows.hpp"
#include "harness/directed/races/unit_summary.hpp"

namespace lockstep::directed {

struct Example {
  std::vector<OrderedUnit> state{};  // the flows that come before it
  OrderedUnit request{};
  std::size_t position = 0;  // among the units of that request's flow
  UnitSummary summary{};
  /// The unit of the last flow of `state` that has changed its branch, as the sale of the last
  /// ticket does. It may be null.
  std::shared_ptr<const Example> cause{};
  /// Its footprint without the writes that most pages make too; nothing if it has none of those.
  std::optional<Footprint> without_bookkeeping{};
  /// Set if it writes each value once, and leaves it as it was, apart from times. These are the
  /// seconds from its start to each time that it stores.
  std::optional<std::vector<std::int64_t>> refreshed_times{};
};

struct Recording {
  std::vector<Example> examples{};
  /// The other units of the busy run, which take known branches with their own IDs. They have no
  /// state.
  std::vector<Example> further_units{};
  Background background{};
  std::set<std::string> ignored{};        // the objects that only the background changes
  std::set<std::string> minor_objects{};  // see minor_data.hpp
  std::set<std::string> unread_stores{};
  /// A unit that took another course after its data was undone.
  std::string sign_of_memory{};
  /// The loads that need fresh runs for that. Their result depends on the programs' memory, or they
  /// change data of which the programs keep a copy. Without them, such a copy stays right.
  std::set<std::size_t> loads_with_memory{};
  /// Programs do some work only once, such as creating a default row. These are the loads that
  /// have done such work, with the loads that use its data, each of them included.
  std::map<std::size_t, std::set<std::size_t>> one_time_work{};
  bool has_compared_data = false;
  /// By the name of a race, why it cannot be planned.
  std::map<std::string, Gap> impossible_races{};
  std::string obstacle{};
  std::uint64_t experiments = 0;
  std::uint64_t units = 0;  // of those experiments

  bool needs_fresh_run(const Scenario& scenario) const;
  /// It ignores what only the background changes.
  DataFilter filter(std::vector<std::string> accepted = {}) const;
};

/// All that further experiments on a finding need to know of the load.
struct RecordedFlows {
  Flows flows;
  Recording recording{};
};

/// Lets each replica do the one-time work, so that the experiments of a batch are all without it.
void finish_one_time_work(const Recording& recording, const Flows& flows, Experiments& batch);

/// Why the run of an order has no data; empty if it has.
std::string obstacle_of(const Outcome& outcome);

/// It sets Flows::late_work. Invariants need no serial order, so a command may send several
/// requests at once unless the data is compared.
Recording record_requests(Flows& flows, const Outcome& busy, bool compares_data,
                          Experiments& fresh);

}  // namespace lockstep::directed
