#include "programs/workers/rival_supply.hpp"

#include <algorithm>
#include <ranges>

#include "checker/usage/holders.hpp"
#include "core/fault_kinds.hpp"
#include "core/scenario.hpp"

namespace lockstep::workers {
namespace {

/// A program prints `releases` before it releases.
constexpr Duration time_to_release = 200ms;
/// A new process needs less than this to reach its lock.
constexpr Duration time_to_start = 300ms;
/// Older holds and faults have had their rivals.
constexpr std::size_t most_recent_occasions = 8;

bool stops_a_node(const std::string& kind) {
  return kind == FaultKindId::pause || kind == FaultKindId::partition || kind == FaultKindId::crash;
}

}  // namespace

RivalSupply::RivalSupply(const Scenario& scenario, const Record& record)
    : scenario_(scenario), record_(record), interval_(scenario.programs.rival_interval) {}

bool RivalSupply::is_open() const {
  if (interval_ == 0s) return false;
  return record_.healed_at == WorldTime{} ||
         (!record_.faults.empty() && scenario_.programs.must_be_held_again());
}

bool RivalSupply::has_new_occasion(WorldTime now) const {
  const auto has_come = [&](WorldTime at) { return at > last_occasion_ && at <= now; };
  const WorldTime last_hold = record_.beliefs.empty() ? WorldTime{} : record_.beliefs.back().from;
  const Duration lease = scenario_.lock_settings.duration("lease");
  bool is_in_long_fault = false;
  for (const FaultSpan& fault :
       record_.faults | std::views::reverse | std::views::take(most_recent_occasions)) {
    if (has_come(fault.from + 1ns) || has_come(fault.to)) return true;
    // The lease has ended by then, or at the latest just before the holder goes on.
    if (last_hold <= fault.from && has_come(fault.from + lease + lease / 50)) return true;
    const Duration length = scenario_.faults.at(fault.fault).lasts;
    if (length <= lease / 2) continue;
    if (has_come(fault.from + length - time_to_start)) return true;
    is_in_long_fault |= fault.to == never && stops_a_node(fault.kind);
  }
  if (is_in_long_fault) return false;
  // The interval grows once nobody has got the lock for long, which keeps a short one affordable.
  if (now - last_occasion_ >= std::max(interval_, (now - last_hold) / 32)) return true;
  return std::ranges::any_of(
      record_.beliefs | std::views::reverse | std::views::take(most_recent_occasions),
      [&](const Belief& hold) { return hold.to != never && has_come(hold.to + time_to_release); });
}

bool RivalSupply::may_start(NodeId node, WorldTime now) {
  IdleNode& own = idle_.try_emplace(node, IdleNode{now}).first->second;
  own.last_asked = now;
  if (has_new_occasion(now)) {
    last_occasion_ = now;
    // One rival cannot take all permits, and one more reader excludes nobody.
    const bool has_readers = std::ranges::any_of(record_.beliefs, &Belief::shared);
    starts_left_ = std::max<std::int64_t>(declared_permits(record_), has_readers ? 2 : 1);
  }
  // A node that no longer asks is paused or dead.
  const bool has_to_wait = std::ranges::any_of(idle_, [&](const auto& other) {
    return other.second.since < own.since && now - other.second.last_asked <= 2 * tick;
  });
  if (starts_left_ == 0 || has_to_wait) return false;
  --starts_left_;
  idle_.erase(node);
  return true;
}

}  // namespace lockstep::workers
