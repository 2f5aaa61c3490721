#include "programs/workers/interrupted_holds.hpp"

#include <algorithm>

#include "core/interruptions.hpp"

namespace lockstep::workers {
namespace {

const std::string& holder_of(const Belief& hold, const Record& record) {
  return record.processes.at(static_cast<std::size_t>(hold.process));
}

bool interrupts(const FaultSpan& fault, const Belief& hold, const Record& record) {
  return interrupts_work(fault.kind) && fault.from >= hold.from && fault.from < hold.to &&
         fault.targets.front() == holder_of(hold, record);
}

/// The first release or new attempt after `since` that no more work follows; `never` without one.
WorldTime moved_on_at(const Belief& hold, WorldTime since, const EventLog& log,
                      const Record& record) {
  using Kind = LockOperation::Kind;
  // A program that does not use the resource leaves no other trace of its work.
  for (const Event& event : log.events) {
    if (event.client == holder_of(hold, record) && event.server == "resource" &&
        event.sent < hold.to)
      since = std::max(since, event.sent);
  }
  const auto wants = std::ranges::find_if(record.history, [&](const Op& op) {
    return op.process == hold.process && op.time > since && op.time < hold.to && op.f == "acquire";
  });
  const auto request = std::ranges::find_if(log.events, [&](const Event& event) {
    if (event.client != holder_of(hold, record) || event.sent <= since || event.sent >= hold.to)
      return false;
    if (is_coordination(event.protocol)) return event.action == Event::Action::write;
    return std::ranges::any_of(event.locks, [](const LockOperation& lock) {
      return lock.kind != Kind::renew && lock.kind != Kind::check;
    });
  });
  return std::min(wants == record.history.end() ? never : wants->time,
                  request == log.events.end() ? never : request->sent);
}

}  // namespace

WorldTime last_interruption_of(const Belief& hold, const Record& record) {
  const auto last = std::find_if(record.faults.rbegin(), record.faults.rend(),
                                 [&](const auto& one) { return interrupts(one, hold, record); });
  return last == record.faults.rend() ? never : last->from;
}

void end_interrupted_holds(const std::vector<std::uint64_t>& replaced, const EventLog& log,
                           Record& record) {
  for (Belief& hold : record.beliefs) {
    const bool was_replaced = std::ranges::count(replaced, hold.section) > 0;
    if (!was_replaced && (hold.end == BeliefEnd::released || hold.end == BeliefEnd::told)) continue;
    const auto first = std::ranges::find_if(
        record.faults, [&](const FaultSpan& one) { return interrupts(one, hold, record); });
    if (first == record.faults.end()) continue;
    const WorldTime end = moved_on_at(hold, first->from, log, record);
    if (end == never && !was_replaced) continue;
    hold.to = end == never ? first->from : end;
    // A program that exits has not said that it is done with the lock.
    if (hold.end != BeliefEnd::crashed) hold.end = BeliefEnd::released;
  }
}

}  // namespace lockstep::workers
