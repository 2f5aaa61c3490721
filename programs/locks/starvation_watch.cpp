#include "programs/locks/starvation_watch.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::locks {
namespace {

/// Most waits end by themselves within this time, and nobody has to be stopped.
constexpr Duration time_for_luck = 1s;
/// A client that has not tried for this long has given up, or has found its work done.
constexpr Duration longest_break = 10s;

}  // namespace

void StarvationWatch::on_attempt(sim::Node& client, const std::string& lock) {
  const WorldTime now = client.world().now();
  Waiter& waiter = locks_[lock].waiters.try_emplace(client.id(), Waiter{now}).first->second;
  waiter.last_attempt = now;
  ++waiter.open_attempts;
}

void StarvationWatch::on_refusal(const sim::Node& client, const std::string& lock) {
  std::map<NodeId, Waiter>& waiters = locks_[lock].waiters;
  if (const auto own = waiters.find(client.id()); own != waiters.end())
    own->second.open_attempts = 0;
}

void StarvationWatch::on_grant(sim::Node& client, const std::string& lock) {
  Lock& state = locks_[lock];
  state.waiters.erase(client.id());
  state.users.insert(client.id());
  state.released = {};
}

void StarvationWatch::on_release(sim::Node& client, const std::string& lock) {
  Lock& state = locks_[lock];
  // A client may release after a failed attempt, to clean up.
  if (state.waiters.contains(client.id())) return;
  state.last_holder = client.name();
  state.released = state.last_release = client.world().now();
}

void StarvationWatch::on_idle(sim::Node& client) {
  if (rivals_.erase(client.id()) == 0) return;
  stopped_.push_back(&client);
  client.world().call_at(client.world().now(), [&client] { client.pause(); });
}

void StarvationWatch::on_exit(const sim::Node& client) {
  for (auto& [name, lock] : locks_) lock.waiters.erase(client.id());
}

bool StarvationWatch::has_open_attempt(const sim::Node& client) const {
  return std::ranges::any_of(locks_, [&](const auto& lock) {
    const auto own = lock.second.waiters.find(client.id());
    return own != lock.second.waiters.end() && own->second.open_attempts > 0;
  });
}

/// A standby waits by design, so only a client that has seen another one release is a suspect.
std::vector<StarvationWatch::Suspect> StarvationWatch::suspects(sim::World& world,
                                                                WorldTime cutoff) const {
  std::vector<Suspect> found;
  for (const auto& [name, lock] : locks_) {
    for (const auto& [node, waiter] : lock.waiters) {
      const bool tries_again =
          waiter.last_attempt > waiter.since && world.now() - waiter.last_attempt < longest_break;
      if (waiter.since <= cutoff && lock.last_release > waiter.since &&
          (waiter.open_attempts > 0 || tries_again) &&
          world.node(node).state() == sim::NodeState::up) {
        found.emplace_back(name, node);
      }
    }
  }
  return found;
}

std::optional<Starvation> StarvationWatch::check(sim::World& world, WorldTime cutoff,
                                                 Duration lease, Duration bound,
                                                 const std::function<bool()>& may_go_on) {
  const WorldTime begin = world.now();
  std::optional<Starvation> starvation;
  std::vector<Suspect> waiting = suspects(world, cutoff);
  bool has_chosen_rivals = false;
  for (; !waiting.empty() && !starvation && may_go_on(); waiting = suspects(world, cutoff)) {
    const WorldTime now = world.now();
    const auto& [name, node] = waiting.front();
    const Lock& lock = locks_.at(name);
    if (now - begin >= time_for_luck && !std::exchange(has_chosen_rivals, true)) {
      rivals_ = lock.users;
      for (const Suspect& suspect : waiting) rivals_.erase(suspect.second);
    }
    const bool is_free = lock.released != WorldTime{};
    const bool rivals_go_on = !is_free || lock.released > begin + 2 * lease + time_for_luck;
    if (rivals_go_on && now - begin > 2 * lease + time_for_luck) break;
    if (is_free && now - std::max(lock.released, begin) > bound) {
      const Waiter& waiter = lock.waiters.at(node);
      starvation = {world.node(node).name(),
                    name,
                    waiter.since,
                    lock.last_holder,
                    lock.released,
                    now,
                    waiter.last_attempt > lock.released};
    }
    world.run_until(now + 50ms);
  }
  rivals_.clear();
  for (sim::Node* const node : std::exchange(stopped_, {})) {
    world.call_at(world.now(), [node] { node->resume(); });
  }
  return starvation;
}

}  // namespace lockstep::locks
