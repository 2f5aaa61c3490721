#pragma once
// Derives directed runs from a busy run, and from each other.

#include <map>
#include <string>
#include <vector>

#include "core/events.hpp"
#include "core/outcome.hpp"
#include "core/unit_log.hpp"
#include "harness/directed/experiments.hpp"

namespace lockstep::directed {

/// Empty if the run did not start.
const UnitLog& unit_log_of(const Outcome& outcome);

/// The same programs and seed, without faults and with the time that an order needs.
Scenario directed_setup(const Outcome& busy);
/// The same run up to its first fault, which it lacks. It still notes the points.
Scenario fault_free(Scenario scenario);

/// For each group of workers that can take turns, the statement with which its jobs begin.
std::map<std::string, std::string> job_loops_of(const Outcome& busy, Experiments& runs);
/// The requests of the run, one after the other. After each, every group of workers has a job.
Order serial_order_of(const Outcome& busy, Experiments& runs, Duration longest_stop);
/// The nodes that can run the unit.
std::vector<std::string> replicas_for(const OrderedUnit& unit, std::vector<std::string> nodes);
/// The rivals run after the stopped unit.
Order without_stop(Order order);
/// The rivals run before it.
Order with_rivals_first(Order order);
/// The unit stops for as long as in this run, but its rivals wait until it has ended.
Scenario with_equal_delay(const Outcome& interleaved);
/// The same order with another seed, and at other times. Each number gives another one.
Scenario with_other_timing(const Scenario& scenario, int number = 1);
/// Whether the order has ended, and its data could be read.
bool has_data(const Outcome& outcome);
/// Whether two runs of one order have the same statuses, invariants and numbers of items.
bool took_same_course(const Outcome& one, const Outcome& other);
/// False if the rival's replica was busy with the stopped request, as one with a single thread is.
bool could_rival_start(const Outcome& interleaved);
/// Whether requests overlap despite a serial order, because one command sends several at once.
bool has_overlapping_requests(const Outcome& serial);
/// Whether they do, or a worker or a background thread changes data beside them.
bool has_own_concurrency(const Outcome& serial);

/// Whether a compared unit is a whole series of steps. It is then meant to be atomic.
bool compares_series(const Outcome& outcome);
/// A command or a redirect gives a unit several requests. Returns the position of the first
/// statement of each later one. The unit must have run alone.
std::vector<std::size_t> starts_of_later_requests(const Outcome& serial, std::size_t unit);
/// Makes a fault wait for this visit, in any run that is equal up to it.
Trigger trigger_at(const EventLog& log, std::size_t visit);
/// Moves the first fault, and those that come at the same moment.
Scenario with_fault_at(Scenario scenario, const Trigger& trigger);

}  // namespace lockstep::directed
