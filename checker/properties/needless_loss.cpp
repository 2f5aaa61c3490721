// needless-loss (P10): how much earlier than the service a client considers its grant lost. The
// client aborts its work although nobody else could have acquired the lock. This is a metric,
// because a client that checks its lease stops slightly early by design. It fails only for a real
// program that loses its lock without any fault, although it keeps renewing it or has time left.
#include <fmt/format.h>

#include <algorithm>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "checker/usage/lock_use.hpp"

namespace lockstep {
namespace {

constexpr std::string_view no_early_loss = "no client gave up a lock that was still valid";

bool gave_up(const Belief& belief) {
  return belief.end == BeliefEnd::told || belief.end == BeliefEnd::deadline;
}

/// The holder's last change of the lock's data, apart from the request that revealed the loss.
const Event* last_renewal_in(const Belief& hold, const std::string& holder, const Record& record) {
  constexpr Duration time_to_report = 100ms;
  const EventLog& log = *record.events;
  const std::set<std::string> data = learn_lock_uses(record, log)[hold.lock].data;
  const auto last = std::find_if(log.events.rbegin(), log.events.rend(), [&](const Event& event) {
    return event.client == holder && event.sent > hold.from + time_to_report &&
           event.sent < hold.to - time_to_report && may_change(event) &&
           std::ranges::any_of(data_of(event), [&](const auto& one) { return data.contains(one); });
  });
  return last == log.events.rend() ? nullptr : &*last;
}

/// Work that outlasts a lease without any renewal is a limit of the design, and no such loss.
std::optional<Verdict> loss_without_fault(const Case& judged) {
  const Record& record = judged.record;
  if (!record.events || !record.faults.empty() || !record.cluster.groups.empty() ||
      !record.events->grants_of_holds.empty())
    return std::nullopt;
  for (const Belief& hold : record.beliefs) {
    if (hold.end != BeliefEnd::told) continue;
    const std::string& holder = record.processes.at(static_cast<std::size_t>(hold.process));
    const Event* const renewal = last_renewal_in(hold, holder, record);
    const bool had_time_left =
        std::ranges::any_of(record.events->grants, [&](const ObservedGrant& grant) {
          return record.events->events[grant.hold.acquire].client == holder &&
                 grant.from <= hold.from && hold.from <= grant.to &&
                 hold.to < grant.from + grant.hold.lease / 2;
        });
    if (renewal == nullptr && !had_time_left) continue;
    Verdict verdict{.property = {},
                    .status = Status::violated,
                    .explanation = fmt::format(
                        "{} lost the lock {} after {} without any fault, although {}", holder,
                        hold.lock, length_text(hold.to - hold.from),
                        renewal != nullptr ? "it kept writing to the lock, as renewals do"
                                           : "its lease had not ended"),
                    .witness = {{hold.from, holder, "acquires " + hold.lock}},
                    .at = hold.to};
    if (renewal != nullptr) verdict.witness.push_back({renewal->sent, holder, renewal->text});
    verdict.witness.push_back({hold.to, holder, "reports that it has lost " + hold.lock});
    return verdict;
  }
  return std::nullopt;
}

Verdict check_needless_loss(const Case& judged) {
  const Record& record = judged.record;
  if (std::optional<Verdict> loss = loss_without_fault(judged)) return std::move(*loss);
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
  const EvidenceList story(judged);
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
