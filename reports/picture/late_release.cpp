#include "reports/picture/late_release.hpp"

#include <algorithm>

#include "reports/story.hpp"

namespace lockstep::reports {

const Op* late_release(const Outcome& outcome, const ServiceEvent& end) {
  constexpr Duration slack = 100ms;  // from a call to its message, and from there to its effect
  const Record& record = outcome.record;
  if (end.change != GrantChange::released || end.by != end.holder) return nullptr;
  const Op* release = nullptr;
  bool again = false;
  for (const Op& op : record.history) {
    if (op.time > end.at) break;
    if (op.process != end.holder || op.key != end.lock || op.type != OpType::invoke) continue;
    if (op.f == "release") release = &op;
    again = op.f != "release";
  }
  if (release == nullptr || !again) return nullptr;
  const bool held_up = std::ranges::any_of(record.faults, [&](const FaultSpan& span) {
    if (span.kind != "delay" || span.fault >= outcome.scenario.faults.size()) return false;
    const Duration longest(outcome.scenario.faults[span.fault].amount);
    return std::ranges::count(span.targets, client_name(record, end.holder)) > 0 &&
           span.from <= release->time + slack && span.to >= release->time &&
           end.at - release->time <= longest + slack;
  });
  return held_up ? release : nullptr;
}

}  // namespace lockstep::reports
