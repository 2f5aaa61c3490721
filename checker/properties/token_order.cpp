// P4: the fencing tokens of a lock are unique and rise in the order in which the service granted.
// Never judged in the order in which clients learned them: a paused winner may see its older token
// after the next holder saw a newer one.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "core/sorting.hpp"

namespace lockstep {
namespace {

struct Tokened {
  const Grant* grant;
  const Belief* belief;
};

Verdict fell(const Case& judged, bool claimed, const Tokened& first, const Tokened& second) {
  EvidenceList story(judged);
  for (const Tokened* one : {&first, &second}) {
    story.granted(*one->grant);
    story.believed(*one->belief);
  }
  std::string what =
      fmt::format("{} received token {} for {} at {}, after {} received token {} at {}",
                  story.who(second.belief->process), second.belief->token, second.grant->lock(),
                  at_text(second.grant->from()), story.who(first.belief->process),
                  first.belief->token, at_text(first.grant->from()));
  const bool repeated = first.belief->token == second.belief->token;
  return violated(claimed, second.grant->from(),
                  (repeated ? "a token was issued twice: " : "tokens decreased: ") + what,
                  std::move(story));
}

/// Without the service's log, a repeated token shows. One process may keep its token for
/// several holds in a row, as a leader keeps its term.
std::optional<Verdict> repeated_token(const Case& judged) {
  std::map<std::pair<std::string, std::uint64_t>, const Belief*> first_with;
  for (const Belief& belief : judged.record.beliefs) {
    if (belief.token == 0 || belief.shared) continue;
    const Belief& first =
        *first_with.try_emplace({belief.lock, belief.token}, &belief).first->second;
    EvidenceList story(judged);
    if (story.who(first.process) == story.who(belief.process)) continue;
    story.believed(first);
    story.believed(belief);
    std::string what =
        fmt::format("a token was issued twice: {} received token {} for {} at {}, as {} had at {}",
                    story.who(belief.process), belief.token, belief.lock, at_text(belief.from),
                    story.who(first.process), at_text(first.from));
    return violated(true, belief.from, std::move(what), std::move(story));
  }
  return std::nullopt;
}

/// Whether `next` was requested after `own`, which is the previous hold of its node. Another thread
/// or process may have been granted the lock long before it reported its hold.
bool follows(const Record& record, const Belief& own, const Belief& next) {
  if (own.to > next.from || own.token == next.token) return false;
  if (own.process == next.process) return own.holder == next.holder;
  const std::string& node = record.processes.at(static_cast<std::size_t>(own.process));
  return std::ranges::any_of(record.nodes, [&](const NodeSpan& span) {
    return span.node == node && span.from >= own.from && span.from < next.from &&
           (span.state == "process dead" || span.state == "without power");
  });
}

/// Without the service's log, a grant is known to come after every hold that began by the time
/// of its own node's previous one. Returns nothing if no two holds are ordered in this way.
std::optional<Verdict> order_of_holds(const Case& judged) {
  const std::vector<Belief>& beliefs = judged.record.beliefs;
  std::map<std::pair<std::string, std::string>, const Belief*> previous;  // by lock and node
  std::map<std::string, std::vector<const Belief*>> highest;  // by lock: each new record, in order
  bool compared = false;
  for (const Belief& belief : beliefs) {
    if (belief.token == 0 || belief.shared) continue;
    std::vector<const Belief*>& records = highest[belief.lock];
    const std::string& node = judged.record.processes.at(static_cast<std::size_t>(belief.process));
    const Belief* const own = std::exchange(previous[{belief.lock, node}], &belief);
    const bool is_next_turn = own != nullptr && follows(judged.record, *own, belief);
    const auto later =
        is_next_turn ? std::ranges::upper_bound(records, own->from, {}, &Belief::from)
                     : records.begin();
    if (later != records.begin()) {
      const Belief& earlier = **std::prev(later);
      compared = true;
      if (belief.token < earlier.token) {
        EvidenceList story(judged);
        story.believed(earlier);
        story.believed(belief);
        std::string what = fmt::format("{} received token {} for {} at {}, after {} had token {}",
                                       story.who(belief.process), belief.token, belief.lock,
                                       at_text(belief.from), story.who(earlier.process),
                                       earlier.token);
        return violated(true, belief.from, std::move(what), std::move(story));
      }
    }
    if (records.empty() || belief.token > records.back()->token) records.push_back(&belief);
  }
  if (!compared) return std::nullopt;
  return holds(true, "no token was issued twice, and tokens increased from hold to hold");
}

Verdict judge(const Case& judged) {
  const Record& record = judged.record;
  const bool claimed = judged.claims.ordered_token;
  const bool any = std::any_of(record.beliefs.begin(), record.beliefs.end(),
                               [](const Belief& belief) { return belief.token != 0; });
  if (!any && claimed && !record.beliefs.empty()) {
    return unknown(claimed,
                   "no client received a fencing token, although the lock guarantees them");
  }
  if (!any) return not_tested(claimed, "no fencing token was issued");
  const Ledger ledger(record);
  std::vector<Tokened> all;
  for (const Belief& belief : record.beliefs) {
    const Grant* grant = belief.token != 0 ? ledger.of(belief) : nullptr;
    if (grant != nullptr) all.push_back({grant, &belief});
  }
  if (all.empty()) {
    if (!judged.claims.includes_clients && !record.events)
      return without_service_log(judged, claimed);
    if (std::optional<Verdict> repeated = repeated_token(judged)) return std::move(*repeated);
    return order_of_holds(judged).value_or(without_service_log(judged, claimed));
  }
  sort_stably_by(all, &Tokened::grant);
  std::vector<const Tokened*> highest;  // of each lock
  bool compared = false;
  for (const Tokened& next : all) {
    const auto at = std::find_if(highest.begin(), highest.end(), [&](const Tokened* other) {
      return other->grant->lock() == next.grant->lock();
    });
    if (at == highest.end()) {
      highest.push_back(&next);
    } else if ((*at)->grant == next.grant) {
      continue;  // two beliefs on one grant
    } else if (next.belief->token <= (*at)->belief->token) {
      return fell(judged, claimed, **at, next);
    } else {
      *at = &next;
      compared = true;
    }
  }
  if (!compared) return not_tested(claimed, "no lock issued more than one fencing token");
  return holds(claimed, "tokens increased with every grant");
}

}  // namespace

Property properties::token_order() {
  return {.name = "token-order",
          .code = "P4",
          .summary = "fencing tokens are unique and increase with every grant",
          .question = Question::service,
          .applies = always,
          .judge = judge};
}

}  // namespace lockstep
