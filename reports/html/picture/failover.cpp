#include "reports/html/picture/failover.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>

namespace lockstep::reports {
namespace {

/// Returns the time of the promotion. If the trace lacks it, assumes a time just before `grant`.
WorldTime promoted_at(const Outcome& outcome, const ServiceEvent& grant, WorldTime since) {
  for (const TraceEntry& entry : outcome.trace.entries) {
    if (entry.at > grant.at) break;
    const bool heard = entry.kind == TraceKind::receive && entry.at >= since &&
                       entry.gist.kind == Gist::Kind::promotes &&
                       outcome.trace.nodes[entry.node] == grant.server;
    if (heard) return entry.at;
  }
  return std::max(since, grant.at - 1us);
}

}  // namespace

std::optional<StoryStep> failover_before(const Outcome& outcome, const ServiceEvent& grant) {
  const Record& record = outcome.record;
  const bool alone = record.quorum <= 1 && record.leaders.empty();
  if (!alone || grant.change != GrantChange::granted) return std::nullopt;
  const ServiceEvent* before = nullptr;
  bool given_up = true;  // the previous grant was released or expired
  for (const ServiceEvent& event : record.service) {
    if (&event == &grant) break;
    if (event.lock != grant.lock) continue;
    if (event.change == GrantChange::granted) before = &event;
    given_up = event.change == GrantChange::released || event.change == GrantChange::expired;
  }
  if (before == nullptr || before->server == grant.server) return std::nullopt;
  std::string text = "takes over from " + before->server;
  if (!given_up) {
    text += fmt::format(", and does not know that {} holds the lock",
                        client_name(record, before->holder));
  }
  return StoryStep{.at = promoted_at(outcome, grant, before->at),
                   .kind = StepKind::elected,
                   .who = grant.server,
                   .text = std::move(text)};
}

}  // namespace lockstep::reports
