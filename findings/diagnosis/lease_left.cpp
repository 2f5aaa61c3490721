#include "findings/diagnosis/lease_left.hpp"

#include <algorithm>

#include "findings/diagnosis/story.hpp"

namespace lockstep {

std::optional<Duration> remaining_lease(const Outcome& outcome, const ServiceEvent& change) {
  const Duration lease = lease_of(outcome);
  const ServiceEvent* last = nullptr;
  for (const ServiceEvent& event : outcome.record.service) {
    if (&event == &change) break;
    const bool extends =
        event.change == GrantChange::granted || event.change == GrantChange::renewed;
    if (extends && event.lock == change.lock && event.owner == change.owner) last = &event;
  }
  if (last == nullptr || lease == Duration::zero()) return std::nullopt;
  const Duration left = last->at + lease - change.at;
  if (left <= lease / 20) return std::nullopt;
  return left;
}

bool is_displaced_by_rank(const Outcome& outcome, const ServiceEvent& end) {
  const bool foreign = end.by >= 0 && end.by != end.holder && end.change == GrantChange::expired;
  if (!foreign || !is_semaphore(outcome) || !remaining_lease(outcome, end)) return false;
  return std::ranges::any_of(outcome.record.service, [&](const ServiceEvent& grant) {
    return grant.change == GrantChange::granted && grant.at == end.at && grant.holder == end.by;
  });
}

}  // namespace lockstep
