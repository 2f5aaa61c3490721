#include "findings/diagnosis/late_release.hpp"

#include <algorithm>

#include "core/fault_kinds.hpp"
#include "findings/diagnosis/story.hpp"

namespace lockstep {
namespace {

/// True if a delay fault can have held back the release message until `end`.
bool can_be_delayed(const Outcome& outcome, const Op& release, const ServiceEvent& end) {
  constexpr Duration slack = 100ms;  // from call to send, and from delivery to effect
  return std::ranges::any_of(outcome.record.faults, [&](const FaultSpan& span) {
    if (span.kind != FaultKindId::message_delay || span.fault >= outcome.scenario.faults.size())
      return false;
    const Duration longest(outcome.scenario.faults[span.fault].amount);
    return std::ranges::count(span.targets, client_name(outcome.record, end.holder)) > 0 &&
           span.from <= release.time + slack && span.to >= release.time &&
           end.at - release.time <= longest + slack;
  });
}

}  // namespace

const Op* late_release(const Outcome& outcome, const ServiceEvent& end) {
  if (end.change != GrantChange::released || end.by != end.holder) return nullptr;
  const Op* release = nullptr;
  bool again = false;
  for (const Op& op : outcome.record.history) {
    if (op.time > end.at) break;
    if (op.process != end.holder || op.key != end.lock || op.type != OpType::invoke) continue;
    if (op.f == "release" && can_be_delayed(outcome, op, end)) release = &op;
    again = op.f != "release";
  }
  return again ? release : nullptr;
}

}  // namespace lockstep
