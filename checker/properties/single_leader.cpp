// The servers of a cluster have no more leaders than the cluster promises: one in each term, or one
// at a time.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "checker/properties/verdicts.hpp"
#include "checker/property.hpp"
#include "core/fault_kinds.hpp"

namespace lockstep {
namespace {

/// A leader that was replaced while it could not run needs some time to find that out.
constexpr Duration time_to_step_down = 5s;

bool single_leader_applies(const Case& judged) {
  return judged.claims.one_leader_per_term || !judged.record.cluster.groups.empty();
}

LeaderClaim claim_of(const Case& judged, const std::string& server) {
  if (judged.claims.one_leader_per_term) return LeaderClaim::one_per_term;
  const ServerGroup* const group = judged.record.cluster.group_of(server);
  return group == nullptr ? LeaderClaim::none : group->leader_claim;
}

/// The time by which `old` must have stepped down for `next`.
WorldTime step_down_deadline(const Record& record, const LedSpan& old, const LedSpan& next) {
  WorldTime deadline = next.from;
  for (const FaultSpan& fault : record.faults) {
    const bool stalls = fault.kind == FaultKindId::pause ||
                        fault.kind == FaultKindId::process_pause ||
                        fault.kind == FaultKindId::slow_disk;
    if (!stalls || fault.from > deadline || std::ranges::count(fault.targets, old.server) == 0) {
      continue;
    }
    deadline = std::max(deadline, std::min(fault.to, record.ended_at) + time_to_step_down);
  }
  return deadline;
}

Verdict two_leaders(const Record& record, const LedSpan& old, const LedSpan& next, WorldTime at,
                    std::string explanation) {
  // A server that has lost its disk has forgotten its votes, which no protocol allows for.
  const bool lost_disk = std::ranges::any_of(record.faults, [at](const FaultSpan& fault) {
    return fault.kind == FaultKindId::state_loss && fault.from <= at;
  });
  Verdict verdict{.property = {},
                  .status = Status::violated,
                  .claimed = !lost_disk,
                  .explanation = std::move(explanation),
                  .witness = {},
                  .at = at};
  for (const LedSpan* span : {&old, &next}) {
    const std::string term = span->term == 0 ? "" : fmt::format(" of term {}", span->term);
    verdict.witness.push_back(
        {.at = span->from, .who = span->server, .text = "becomes the leader" + term});
  }
  if (at > next.from) verdict.witness.push_back({at, old.server, "is still the leader"});
  return verdict;
}

std::optional<Verdict> conflict(const Record& record, LeaderClaim claim, const LedSpan& old,
                                const LedSpan& next) {
  if (claim == LeaderClaim::one_per_term) {
    if (old.term != next.term) return std::nullopt;
    return two_leaders(record, old, next, next.from,
                       fmt::format("{} and {} were both elected leader of term {}", old.server,
                                   next.server, old.term));
  }
  const WorldTime deadline = step_down_deadline(record, old, next);
  if (std::min(old.to, record.ended_at) <= deadline) return std::nullopt;
  const std::string late =
      deadline == next.from ? "" : " " + to_text(time_to_step_down) + " after it could run again";
  return two_leaders(record, old, next, deadline,
                     fmt::format("{} replaced {} as the leader, but {} had not stepped down{}",
                                 next.server, old.server, old.server, late));
}

Verdict check_single_leader(const Case& judged) {
  const Record& record = judged.record;
  std::size_t elections = 0;
  for (auto next = record.leaders.begin(); next != record.leaders.end(); ++next) {
    const LeaderClaim claim = claim_of(judged, next->server);
    const bool lacks_term = claim == LeaderClaim::one_per_term && next->term == 0;
    if (claim == LeaderClaim::none || lacks_term) continue;
    ++elections;
    for (auto old = record.leaders.begin(); old != next; ++old) {
      const bool is_rival =
          old->server != next->server &&
          record.cluster.group_of(old->server) == record.cluster.group_of(next->server);
      if (!is_rival) continue;
      if (std::optional<Verdict> found = conflict(record, claim, *old, *next)) return *found;
    }
  }
  // A built-in lock that nobody held must not pass because of its servers alone.
  if (record.beliefs.empty() && record.cluster.groups.empty()) return not_tested(true, nobody_held);
  if (elections == 0)
    return not_tested(true, "no leader was elected that is guaranteed to be the only one");
  return holds(true, elections == 1 ? "only one leader was elected"
                                    : fmt::format("none of the {} leaders conflicted with another",
                                                  elections));
}

}  // namespace

Property properties::single_leader() {
  return {
      .name = "single-leader",
      .code = "C1",
      .summary = "the servers have one leader per term, or one at a time if they guarantee that",
      .question = Question::service,
      .needs = "a cluster of real servers, or a lock on the generic Raft service",
      .applies = single_leader_applies,
      .judge = check_single_leader};
}

}  // namespace lockstep
