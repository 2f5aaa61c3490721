// Explains the leaked permits of a real program.
#include <fmt/core.h>

#include <algorithm>

#include "core/fault_kinds.hpp"
#include "findings/diagnosis/reason.hpp"
#include "formats/wording/sentences.hpp"

namespace lockstep {

Reason leak_reason(const Outcome& outcome, const Failure& failure, const PermitLeak& leak) {
  const Record& record = outcome.record;
  const Blame blame(outcome, failure);
  Reason reason{.clause = fmt::format(
                    "the semaphore {} lost {} of {} permits: {} waited {} for one that nobody held",
                    leak.lock, leak.permits - leak.held, leak.permits, leak.waiter,
                    format_rounded(leak.until - leak.since)),
                .title = "Permits leaked",
                .fix_kind = FixKind::none,
                .anomaly = "permit-leak"};
  const bool needs_crash = std::ranges::any_of(record.faults, [&](const FaultSpan& fault) {
    return (fault.kind == FaultKindId::crash || fault.kind == FaultKindId::sigterm) &&
           blame.is_needed(fault) &&
           std::ranges::count(record.processes, fault.targets.front()) > 0;
  });
  if (needs_crash) {
    reason.assumption = Assumption::left_behind_ends;
    reason.fix =
        "Give each permit its own entry with an owner and an expiry. If it has a longer lease "
        "than this wait, declare that with --set lease=.";
  }
  return reason;
}

}  // namespace lockstep
