// recovery (P11): the time from a holder's crash until another client acquires the lock. This is a
// metric and never fails. It shows the cost of a long lease.
#include <fmt/format.h>

#include <algorithm>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

/// Returns the first hold of the lock that begins after `since`, or null.
const Belief* next_after(const Record& record, const std::string& lock, WorldTime since) {
  const auto found = std::ranges::find_if(record.beliefs, [&](const Belief& belief) {
    return belief.lock == lock && belief.from > since;
  });
  return found == record.beliefs.end() ? nullptr : &*found;
}

Verdict check_recovery(const Case& judged) {
  const Record& record = judged.record;
  const Belief* died = nullptr;
  Duration longest{};
  for (const Belief& belief : record.beliefs) {
    if (belief.end != BeliefEnd::crashed) continue;
    const Belief* next = next_after(record, belief.lock, belief.to);
    const WorldTime free = next != nullptr ? next->from : record.ended_at;
    if (free - belief.to <= longest) continue;
    longest = free - belief.to;
    died = &belief;
  }
  if (died == nullptr) return not_tested(false, "no holder crashed");
  const EvidenceList story(judged);
  return holds(false, fmt::format("{} crashed while holding {} at {}, and no client held it for {}",
                                  story.who(died->process), died->lock, at_text(died->to),
                                  length_text(longest)));
}

}  // namespace

Property properties::recovery() {
  return {.name = "recovery",
          .code = "P11",
          .summary = "how long a lock stays unavailable after its holder crashes",
          .question = Question::progress,
          .figure = true,
          .applies = always,
          .judge = check_recovery};
}

}  // namespace lockstep
