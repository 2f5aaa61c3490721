#include "programs/locks/starvation_check.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::locks {
namespace {

/// Most waits end by themselves within this time, and nobody has to be stopped.
constexpr Duration time_for_luck = 1s;
/// A client that has not tried for this long has given up, or has found its work done.
constexpr Duration longest_break = 10s;

}  // namespace

void StarvationCheck::on_idle(sim::Node& client) {
  if (uses_inferred_locks) stop(client);
}

void StarvationCheck::stop(sim::Node& client) {
  if (rivals_.erase(client.id()) == 0) return;
  stopped_.push_back(&client);
  client.world().call_at(client.world().now(), [&client] { client.pause(); });
}

/// A standby waits by design, so only a client that has seen another one release is a suspect.
std::vector<StarvationCheck::Suspect> StarvationCheck::suspects(sim::World& world,
                                                                WorldTime cutoff) const {
  std::vector<Suspect> found;
  for (const auto& [name, lock] : watch_.locks()) {
    if (name.database && !uses_inferred_locks) continue;
    for (const auto& [node, waiter] : lock.waiters) {
      const bool tries_again =
          waiter.last_attempt > waiter.since && world.now() - waiter.last_attempt < longest_break;
      if (waiter.since <= cutoff && lock.last_release > waiter.since &&
          (waiter.is_in_attempt || tries_again) && world.node(node).state() == sim::NodeState::up) {
        found.emplace_back(name, node);
      }
    }
  }
  return found;
}

std::optional<Starvation> StarvationCheck::check(sim::World& world, WorldTime cutoff,
                                                 Duration lease, Duration bound,
                                                 const std::function<bool()>& may_go_on) {
  const WorldTime begin = world.now();
  std::optional<Starvation> starvation;
  std::vector<Suspect> waiting = suspects(world, cutoff);
  bool has_chosen_rivals = false;
  for (; !waiting.empty() && !starvation && may_go_on(); waiting = suspects(world, cutoff)) {
    const WorldTime now = world.now();
    const auto& [name, node] = waiting.front();
    const WatchedLock& lock = watch_.locks().at(name);
    if (now - begin >= time_for_luck && !std::exchange(has_chosen_rivals, true)) {
      rivals_ = lock.users;
      for (const Suspect& suspect : waiting) rivals_.erase(suspect.second);
    }
    const bool rivals_go_on =
        !lock.is_free || lock.last_release > begin + 2 * lease + time_for_luck;
    if (rivals_go_on && now - begin > 2 * lease + time_for_luck) break;
    if (lock.is_free && now - std::max(lock.last_release, begin) > bound) {
      const WatchedLock::Waiter& waiter = lock.waiters.at(node);
      starvation = {world.node(node).name(),
                    name.lock,
                    waiter.since,
                    lock.last_holder,
                    lock.last_release,
                    now,
                    waiter.last_attempt > lock.last_release};
    }
    world.run_until(now + 50ms);
  }
  rivals_.clear();
  for (sim::Node* const node : std::exchange(stopped_, {})) {
    world.call_at(world.now(), [node] { node->resume(); });
  }
  return starvation;
}

std::optional<Starvation> StarvationCheck::check_peers(
    sim::World& world, WorldTime cutoff, Duration bound,
    const std::function<bool()>& may_go_on) const {
  const WorldTime begin = world.now();
  for (; may_go_on(); world.run_until(world.now() + 50ms)) {
    const std::vector<Suspect> waiting = suspects(world, cutoff);
    const auto blocked = std::ranges::find_if(waiting, [&](const Suspect& one) {
      const WatchedLock::Waiter& waiter = watch_.locks().at(one.first).waiters.at(one.second);
      return waiter.is_in_attempt && waiter.last_attempt <= begin;
    });
    if (blocked == waiting.end()) break;
    if (world.now() - begin <= bound) continue;
    const WatchedLock& lock = watch_.locks().at(blocked->first);
    if (!lock.is_free && lock.last_release < begin + bound / 2) break;  // A leader may keep it.
    return Starvation{.client = world.node(blocked->second).name(),
                      .lock = blocked->first.lock,
                      .since = lock.waiters.at(blocked->second).since,
                      .last_holder = {},
                      .released = begin,
                      .until = world.now(),
                      .were_rivals_stopped = false};
  }
  return std::nullopt;
}

}  // namespace lockstep::locks
