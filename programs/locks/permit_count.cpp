#include "programs/locks/permit_count.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace lockstep::locks {
namespace {

/// If no client asks for this long, there are too few of them to take all permits.
constexpr Duration longest_time_without_waiter = 10s;

/// Returns the newest hold of the semaphore that was in use at the last fault. A run can count only
/// one, because its keepers never go on.
const Belief* semaphore_to_count(const Record& record) {
  std::map<std::string, const Belief*> newest;
  for (const Belief& hold : record.beliefs) {
    if (hold.permits > 0) newest[hold.lock] = &hold;
  }
  const WorldTime fault = record.faults.empty() ? record.healed_at : record.faults.back().from;
  const Belief* chosen = nullptr;
  for (const Belief& hold : record.beliefs) {
    if (hold.permits > 0 && (chosen == nullptr || hold.from <= fault)) chosen = newest[hold.lock];
  }
  return chosen;
}

}  // namespace

bool PermitCount::keeps_permit(sim::Node& client, const Record& record) {
  if (lock_.empty() || record.beliefs.back().lock != lock_) return false;
  keepers_.insert(client.id());
  client.world().stop();
  return true;
}

std::int64_t PermitCount::held(const Record& record) const {
  return std::ranges::count_if(
      record.beliefs, [&](const Belief& hold) { return hold.lock == lock_ && hold.to == never; });
}

const sim::Node* PermitCount::waiter(sim::World& world) const {
  for (const auto& [node, one] : watch_.locks().at({std::nullopt, lock_}).waiters) {
    const bool keeps_asking =
        one.is_in_attempt || world.now() - one.last_attempt < longest_time_without_waiter;
    if (keeps_asking && !keepers_.contains(node) && world.node(node).state() == sim::NodeState::up)
      return &world.node(node);
  }
  return nullptr;
}

void PermitCount::count(sim::World& world, const Record& record, Duration bound,
                        const std::function<bool()>& may_go_on) {
  const Belief* const newest = semaphore_to_count(record);
  if (newest == nullptr) return;
  lock_ = newest->lock;
  const std::int64_t permits = newest->permits;
  WorldTime since = newest->from <= record.healed_at ? record.healed_at : world.now();
  WorldTime last_wait = world.now();
  std::size_t keepers = 0;
  // A keeper's own deadline may end its hold, although it never releases its permit.
  const auto taken = [&] { return std::max<std::int64_t>(held(record), std::ssize(keepers_)); };
  while (taken() < permits && may_go_on()) {
    const WorldTime now = world.now();
    if (std::exchange(keepers, keepers_.size()) != keepers_.size()) since = now;
    const sim::Node* const outside = waiter(world);
    if (outside != nullptr) last_wait = now;
    if (now - last_wait > longest_time_without_waiter) return;
    if (outside != nullptr && now - since >= bound) {
      leak_ = {lock_, permits, taken(), outside->name(), since, now};
      return;
    }
    world.run_until(now + 100ms);
  }
  has_found_all_ = taken() >= permits;
}

}  // namespace lockstep::locks
