#include "harness/analysis/onset.hpp"

#include <algorithm>

#include "core/cancellation.hpp"
#include "core/events.hpp"
#include "core/violation.hpp"
#include "reports/diagnosis/blame.hpp"

namespace lockstep {
namespace {

constexpr int most_onset_runs = 6;

bool is_application_write(const EventLog& log, const Event& event) {
  return log.is_from_application(event) &&
         (event.protocol == Protocol::unknown ||
          std::ranges::any_of(event.accesses, &DataAccess::writes));
}

/// The times at which work began: each request of the load, or else each write.
std::vector<WorldTime> possible_ends(const Record& record) {
  std::vector<WorldTime> ends;
  for (const LoadRequest& request : record.application.requests) ends.push_back(request.sent);
  for (const Event& event : record.events->events) {
    if (record.application.requests.empty() && is_application_write(*record.events, event)) {
      ends.push_back(event.sent);
    }
  }
  std::erase_if(
      ends, [&](WorldTime at) { return at <= record.cluster.ready_at || at >= record.healed_at; });
  ends.erase(std::unique(ends.begin(), ends.end()), ends.end());
  return ends;
}

/// A queue may work on requests after the load has ended. Without a load, the work never ends.
WorldTime end_of_work(const Record& record) {
  WorldTime end = record.healed_at + 1s;
  if (record.application.requests.empty()) return end;
  end = record.healed_at;
  for (const Event& event : record.events->events) {
    if (is_application_write(*record.events, event)) end = std::max(end, event.sent);
  }
  return end;
}

}  // namespace

void find_onset(Outcome& outcome, const std::function<Outcome(const Scenario&)>& run) {
  const Record& record = outcome.record;
  const std::optional<reports::Failure> failure = reports::failure_to_explain(outcome);
  if (!failure || failure->property != "invariants" || !record.events) return;
  const reports::Blame blame(outcome, *failure);
  const bool has_client_fault = std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
    const auto is_target = [&](const Event& event) {
      return event.client == fault.targets.front() && record.events->is_from_application(event);
    };
    return blame.is_needed(fault) && std::ranges::any_of(record.events->events, is_target);
  });
  if (has_client_fault) return;
  const std::vector<WorldTime> ends = possible_ends(record);
  Onset onset{{}, record.ended_at};
  std::size_t passing = 0;  // the number of ends that are known to pass
  std::size_t failing = ends.size();
  for (int runs = 0; passing < failing && runs < most_onset_runs; ++runs) {
    // Most invariants break early, and short runs are cheap.
    const std::size_t middle = passing + (failing - passing) / (passing == 0 ? 3 : 2);
    Scenario shorter = outcome.scenario;
    shorter.duration =
        std::chrono::ceil<std::chrono::microseconds>(ends[middle] - record.cluster.ready_at);
    const Outcome other = run(shorter);
    if (CancellationScope::is_cancelled() || !other.record.events) return;
    if (violation_of(other, "invariants") != nullptr) {
      failing = middle;
      onset.by = end_of_work(other.record);
    } else {
      passing = middle + 1;
      // The request at the end of the shorter run belongs to it, so the next one is the suspect.
      const bool has_next = !record.application.requests.empty() && passing < ends.size();
      onset.after = has_next ? ends[passing] - 1ns : ends[middle];
    }
  }
  outcome.onset = onset;
}

}  // namespace lockstep
