#include "checker/usage/self_waits.hpp"

#include <algorithm>

namespace lockstep {
namespace {

/// A single attempt may be meant to fail, as a guard against recursion.
constexpr Duration longest_single_attempt = 100ms;

}  // namespace

std::optional<SelfWait> find_self_wait(const Record& record, Duration bound) {
  if (!record.events || !record.faults.empty()) return std::nullopt;
  for (auto op = record.history.begin(); op != record.history.end(); ++op) {
    if (op->error != asked_by_holder) continue;
    const auto hold = std::ranges::find_if(record.beliefs, [&](const Belief& one) {
      return one.process == op->process && one.lock == op->key && one.from <= op->time &&
             op->time < one.to;
    });
    const auto end =
        std::ranges::find(std::next(op), record.history.end(), op->process, &Op::process);
    const bool has_ended = end != record.history.end();
    if (hold == record.beliefs.end() || (has_ended && end->type != OpType::fail)) continue;
    const WorldTime until = has_ended ? end->time : record.ended_at;
    if (until - op->time > (has_ended ? longest_single_attempt : bound) && hold->to >= until)
      return SelfWait{&*hold, &*op, until};
  }
  return std::nullopt;
}

bool is_self_wait(const Record& record, const Verdict& violation) {
  return violation.breach.kind == BreachKind::self_wait && find_self_wait(record, 0s);
}

}  // namespace lockstep
