// P9: how long a client goes on believing after the service has taken its grant away. A figure:
// only a lock that claimed a bound could break it, and none does so far.
#include <fmt/format.h>

#include <algorithm>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"

namespace lockstep {
namespace {

Verdict judge(const Case& judged) {
  const Record& record = judged.record;
  if (service_log_missing(record)) return without_service_log(judged, false);
  const Ledger ledger(record);
  if (std::ranges::none_of(ledger.grants(), &Grant::taken_away)) {
    return not_tested(false, "no client lost a lock");
  }
  const Belief* slowest = nullptr;
  const Grant* its_grant = nullptr;
  Duration longest{};
  for (const Belief& belief : record.beliefs) {
    const Grant* grant = ledger.of(belief);
    if (grant == nullptr || !grant->taken_away()) continue;
    const WorldTime knew = std::min(belief.to, record.ended_at);
    const Duration lag = knew - std::max(grant->to(), belief.from);
    if (lag <= longest) continue;
    longest = lag;
    slowest = &belief;
    its_grant = grant;
  }
  if (slowest == nullptr) return holds(false, "no client thought it held a lock after losing it");
  const EvidenceList story(judged);
  return holds(false, fmt::format("{} thought it held the lock for {} after its {}",
                                  story.who(slowest->process), length_text(longest),
                                  fate_of(story, *its_grant->ended)));
}

}  // namespace

Property properties::loss_detection() {
  return {.name = "loss-detection",
          .code = "P9",
          .summary = "how long a client thinks it holds a lock after losing it",
          .question = Question::belief,
          .figure = true,
          .applies = always,
          .judge = judge};
}

}  // namespace lockstep
