// no-left-lock (A6): a lock is free when nobody thinks that they hold it. It is checked only for
// the locks that a real program releases in its runs without faults.
#include <fmt/format.h>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "checker/usage/left_locks.hpp"

namespace lockstep {
namespace {

Verdict check_left_locks(const Case& judged) {
  if (!judged.record.events) return not_tested(true, "the run has no requests of real programs");
  const std::optional<LeftLock> left = find_left_lock(judged.record, judged.scenario.programs);
  if (!left) return holds(true, "no live client left a lock behind");
  const Event& taking = *left->taken_by;
  Verdict verdict{
      .property = {},
      .status = Status::violated,
      .explanation = fmt::format("{} stayed taken for {} while {} did not hold it", left->lock,
                                 length_text(left->until - left->since), taking.client),
      .witness = {{taking.sent, taking.client, taking.text},
                  {left->since, taking.client, "goes on without the lock"}},
      .at = left->until,
      .breach = {BreachKind::orphan_grant}};
  if (const Event* const refusal = left->refusal; refusal != nullptr && refusal->sent > left->since)
    verdict.witness.push_back({refusal->sent, refusal->client, refusal->text});
  return verdict;
}

}  // namespace

Property properties::no_left_lock() {
  return {.name = "no-left-lock",
          .code = "A6",
          .summary = "a client that has ended or abandoned its hold does not leave the lock taken",
          .question = Question::progress,
          .needs = "a real program that releases its lock in the runs without faults",
          .applies = [](const Case& run) { return !run.scenario.programs.released_locks.empty(); },
          .judge = check_left_locks};
}

}  // namespace lockstep
