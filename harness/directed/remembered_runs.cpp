#include "harness/directed/remembered_runs.hpp"

#include <algorithm>

#include "core/cancellation.hpp"
#include "core/unit_log.hpp"

namespace lockstep::directed {
namespace {

std::size_t bytes_of_values(const std::vector<Datum>& values) {
  std::size_t bytes = 0;
  for (const Datum& value : values)
    bytes += sizeof(Datum) + value.bytes.size() + bytes_of_values(value.items);
  return bytes;
}

/// Only the parts that grow with the run count. The other records of an event, such as its accesses
/// and its point, take about as much memory as the event itself.
std::size_t estimated_bytes_of(const Outcome& outcome) {
  constexpr std::size_t bytes_of_field = 100;
  if (!outcome.record.events) return 0;
  const EventLog& log = *outcome.record.events;
  std::size_t bytes = 0;
  for (const Event& event : log.events) {
    bytes += 2 * sizeof(Event) + event.statement.size() + bytes_of_values(event.parameters);
    for (const std::vector<Datum>& row : event.result.rows) bytes += bytes_of_values(row);
  }
  if (!log.units) return bytes;
  for (const DataItem& item : log.units->data) {
    for (const auto& [name, value] : item.fields) bytes += bytes_of_field + value.size();
  }
  return bytes;
}

}  // namespace

Outcome RememberedRuns::run_one(const Scenario& scenario) {
  std::unique_lock lock(mutex_);
  const auto known = std::ranges::find_if(
      known_, [&](const Known& one) { return one.outcome.scenario == scenario; });
  if (known != known_.end()) {
    known_.splice(known_.end(), known_, known);
    return known->outcome;
  }
  lock.unlock();
  Outcome made = source_.run_one(scenario);
  if (CancellationScope::is_cancelled()) return made;
  add(made);
  lock.lock();
  ++made_runs_;
  return made;
}

void RememberedRuns::add(Outcome outcome) {
  const std::size_t bytes = estimated_bytes_of(outcome);
  const std::lock_guard lock(mutex_);
  known_.push_back({std::move(outcome), bytes});
  bytes_ += bytes;
  for (; bytes_ > most_bytes_ && known_.size() > fewest_known_; known_.pop_front())
    bytes_ -= known_.front().bytes;
}

std::uint64_t RememberedRuns::made_runs() const {
  const std::lock_guard lock(mutex_);
  return made_runs_;
}

}  // namespace lockstep::directed
