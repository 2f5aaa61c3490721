// needless-loss (P10): how much earlier than the service a client considers its grant lost. The
// client aborts its work although nobody else could have acquired the lock. This is a metric and
// never fails, because a client that checks its lease stops slightly early by design.
#include <fmt/format.h>

#include <algorithm>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

constexpr std::string_view no_early_loss = "no client gave up a lock that was still valid";

bool gave_up(const Belief& belief) {
  return belief.end == BeliefEnd::told || belief.end == BeliefEnd::deadline;
}

Verdict check_needless_loss(const Case& judged) {
  const Record& record = judged.record;
  if (service_log_missing(record)) return without_service_log(judged, false);
  if (std::ranges::none_of(record.beliefs, gave_up)) {
    return not_tested(false, "no client gave up a lock before releasing it");
  }
  const Ledger ledger(record);
  const Belief* first = nullptr;
  WorldTime kept_until{};
  Duration longest{};
  for (const Belief& belief : record.beliefs) {
    if (!gave_up(belief)) continue;
    const Grant* grant = ledger.of(belief);
    if (grant == nullptr) continue;
    const WorldTime ended = std::min(grant->to(), record.ended_at);
    if (ended - belief.to <= longest) continue;
    longest = ended - belief.to;
    kept_until = ended;
    first = &belief;
  }
  if (first == nullptr) return holds(false, std::string(no_early_loss));
  const Story story(judged);
  return holds(false,
               fmt::format("{} gave up {} at {}, although it was valid until {} ({} too early)",
                           story.who(first->process), first->lock, at_text(first->to),
                           at_text(kept_until), length_text(longest)));
}

}  // namespace

Property properties::needless_loss() {
  return {.name = "needless-loss",
          .code = "P10",
          .summary = "how early a client gives up a lock that is still valid",
          .question = Question::belief,
          .figure = true,
          .applies = always,
          .judge = check_needless_loss};
}

}  // namespace lockstep
